import { useEffect, useState, type ReactNode } from "react";
import type { RunForecast } from "../../../session/index.ts";
import { queryEngine } from "../../run/engine/connection.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";

const MAX_SHOWN = 3;
/** A run that ends within this time shows only the warnings of its report. */
const FORECAST_DELAY_MS = 300;

const LargeRunNotice = onDemand(async () => (await import("./large-run-notice.ts")).LargeRunNotice);

/** Shows the warnings of the current run from its start, and says so while a large run is being simulated. */
export function RunNotices(): ReactNode {
  const report = useRun((state) => state.report);
  const isDone = useRun((state) => state.done);
  const forecast = useForecast();
  // A report lists the assumed settings itself.
  const isReport = useView((state) => state.workspace === "report");
  const assumed = useRun((state) => (isReport ? state.info?.assumedSettings : undefined)) ?? [];
  const warnings = (report ?? forecast)?.warnings ?? [];
  useWarnings(warnings.filter((text) => !assumed.some(({ setting }) => text.includes(`\`${setting}\``))));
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

/** Shows a notice until the warnings change or the user closes it. Where space is short, it starts as one sentence. */
function useWarnings(warnings: readonly string[]): void {
  const lines = warnings.join("\0").replaceAll("`", "");
  const isProjector = useTheme((state) => state.isProjector);
  const isCompact = useIsPhone() || isProjector;
  useEffect(() => {
    if (lines === "") return undefined;
    const all = lines.split("\0");
    const whole = all.join(" ");
    const show = (text: string): void => {
      const action = {
        label: all.length > 1 ? `Show all ${all.length}` : "Show more",
        run: () => show(whole),
      };
      notify({ subject: "warnings", text: `Warning: ${text}`, ...(text === whole ? {} : { action }) });
    };
    show(isCompact ? all[0]!.split(/(?<=\.) (?=[A-Z])/, 1)[0]! : all.slice(0, MAX_SHOWN).join(" "));
    return () => dismiss("warnings");
  }, [lines, isCompact]);
}
