import { useEffect, useState, type ReactNode } from "react";
import type { RunForecast } from "../../../session/index.ts";
import { queryEngine } from "../../run/engine/connection.ts";
import { useRun } from "../../run/state/run-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";

const MAX_SHOWN = 3;
/** A run that ends within this time shows only the warnings of its report. */
const FORECAST_DELAY_MS = 300;

const LargeRunNotice = onDemand(async () => (await import("./large-run-notice.ts")).LargeRunNotice);

/** Shows the warnings of the current run from its start, and says so while a large run is being simulated. */
export function RunNotices(): ReactNode {
  const report = useRun((state) => state.report);
  const isDone = useRun((state) => state.done);
  const forecast = useForecast();
  useWarnings((report ?? forecast)?.warnings ?? []);
  const largeRun = isDone ? undefined : forecast?.largeRun;
  return largeRun !== undefined && <LargeRunNotice text={largeRun} />;
}

/** After an edit, the previous forecast remains until the worker has responded, so that the page does not jump. */
function useForecast(): RunForecast | undefined {
  const info = useRun((state) => (state.report === undefined ? state.info : undefined));
  const [forecast, setForecast] = useState<RunForecast>();
  if (info === undefined && forecast !== undefined) setForecast(undefined);
  useEffect(() => {
    if (info === undefined) return undefined;
    let isCurrent = true;
    const request = async (): Promise<void> => {
      const result = await queryEngine((api) => api.forecast());
      if (isCurrent) setForecast(result);
    };
    const timer = setTimeout(() => void request(), FORECAST_DELAY_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [info]);
  return forecast;
}

/** Shows a notice until the warnings change or the user closes it. */
function useWarnings(warnings: readonly string[]): void {
  const lines = warnings.join("\0").replaceAll("`", "");
  useEffect(() => {
    if (lines === "") return undefined;
    const all = lines.split("\0");
    const show = (count: number): void => {
      const text = `Warning: ${all.slice(0, count).join(" ")}`;
      const action = { label: `Show all ${all.length}`, run: () => show(Infinity) };
      notify({ subject: "warnings", text, ...(all.length > count ? { action } : {}) });
    };
    show(MAX_SHOWN);
    return () => dismiss("warnings");
  }, [lines]);
}
