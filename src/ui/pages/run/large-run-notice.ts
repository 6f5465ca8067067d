import { useEffect } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { DEBOUNCED, useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { openExperiment } from "../../views/experiments/open-experiment.ts";

/** Says that the open run is slow, and offers a scaled run or the reason that there is none. */
export function LargeRunNotice({ text }: { readonly text: string }): null {
  const info = useRun((state) => state.info);
  const isClassMode = useView((state) => state.hide !== undefined);
  // The text of an edited run includes its overrides.
  const source = info && { file: info.fileName, text: info.text, set: info.isEdited ? [] : info.set };
  const { isScalable } = useExperiment<{ readonly isScalable?: boolean }>(
    isClassMode || source === undefined ? undefined : ["scalable", source],
    {},
    async (pool, onProgress) =>
      onProgress({ isScalable: (await pool.call((api) => api.planScaledRun(source!, "auto"))).ok }),
    DEBOUNCED,
  ).results;
  useEffect(() => {
    const label = isScalable === true ? "Run scaled" : "Why it does not scale";
    const action = { label, run: () => openExperiment("scaled-run") };
    notify({ subject: "large-run", text, ...(isScalable !== undefined && { action }) });
    return () => dismiss("large-run");
  }, [text, isScalable]);
  return null;
}
