import { ok, type InputError, type Result } from "../../base/index.ts";
import type { ResultRecord } from "../../experiments/index.ts";
import { checkDeterminism, type DeterminismReport } from "../../scenario/index.ts";
import { openRun, type RunFlags } from "../input/open-run.ts";
import type { RunPosition } from "../output/progress.ts";
import { compareWithSaved, type Comparison } from "../input/saved-fingerprint.ts";
import { loadThreadPrograms } from "../../../workers/plugins.node.ts";

await loadThreadPrograms();

export interface Verified {
  readonly record: ResultRecord;
  readonly result: DeterminismReport;
  /**
   * The comparison with the fingerprint stored in the file. Present only if the file is a saved run and the determinism
   * check, which runs the scenario twice, got the same result both times.
   */
  readonly comparison?: Comparison;
}

interface VerifyUpdate {
  /** The result to report if the command is interrupted now. */
  readonly result: DeterminismReport;
  readonly record: ResultRecord;
  readonly position?: RunPosition;
}

/** Opens a scenario and runs it twice. */
export default function verifyFile(
  { file, flags }: { readonly file: string; readonly flags: RunFlags },
  publish: (update: VerifyUpdate) => void,
): Result<Verified, readonly InputError[]> {
  const opened = openRun(file, flags);
  if (!opened.ok) return opened;
  const { scenario, limits, record, saved } = opened.value;
  const seed = limits.seed ?? scenario.seed;
  const start: DeterminismReport = {
    same: null,
    seed,
    events: 0,
    fingerprint: "",
    exceededLimit: "interrupted",
  };
  publish({ result: start, record });
  const result = checkDeterminism(scenario, {
    ...limits,
    onProgress(cluster) {
      const { nowUs, events, spec } = cluster;
      const position = { nowUs, events, spec: { untilUs: spec.untilUs } };
      publish({
        result: { ...start, events, fingerprint: cluster.fingerprint() },
        record,
        position,
      });
    },
  });
  if (saved === undefined || result.same !== true) return ok({ result, record });
  return ok({ result, record, comparison: compareWithSaved(saved, result.fingerprint) });
}
