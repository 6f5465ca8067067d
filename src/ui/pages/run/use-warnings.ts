import { useEffect } from "react";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { useRun } from "../../run/state/run-store.ts";

const MAX_SHOWN = 3;

/** Shows the warnings of the current run in a notice, until the run changes or the user closes it. */
export function useWarnings(): void {
  const warnings = useRun((state) => state.judgement?.warnings);
  useEffect(() => {
    if (warnings === undefined) return undefined;
    const show = (count: number): void => {
      const text = `Warning: ${warnings.slice(0, count).join(" ").replaceAll("`", "")}`;
      const action = { word: `Show all ${warnings.length}`, run: () => show(Infinity) };
      notify({ subject: "warnings", text, ...(warnings.length > count ? { action } : {}) });
    };
    show(MAX_SHOWN);
    return () => dismiss("warnings");
  }, [warnings]);
}
