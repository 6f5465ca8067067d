import { ENGINE, type Verdict } from "../../scenario/index.ts";
import { printLine } from "../output/print.ts";

/** The fingerprint stored in a saved run, and the engine version that computed it. */
export interface SavedFingerprint {
  readonly fingerprint: string;
  readonly engine: string;
}

/** The result of comparing a completed run with a saved run. */
export interface Comparison {
  readonly saved: SavedFingerprint;
  /**
   * The verdict. A mismatch between different engine versions is `unknown`, because their runs may legitimately differ.
   */
  readonly verdict: Verdict;
  /** One sentence, without a final period, that says whether this run matches the saved run. */
  readonly text: string;
}

export function compareWithSaved(saved: SavedFingerprint, computed: string): Comparison {
  const { fingerprint, engine } = saved;
  if (computed === fingerprint) return { saved, verdict: "valid", text: "matches the saved run" };
  const differs = `this run differs from the saved run: ${computed} now, ${fingerprint} saved`;
  if (engine !== ENGINE)
    return {
      saved,
      verdict: "unknown",
      text: `${differs}; it was saved by engine ${engine}, this is ${ENGINE}`,
    };
  return {
    saved,
    verdict: "invalid",
    text: `${differs}; either the file was changed, or this is an internal error`,
  };
}

let collected: Comparison[] | undefined;

/** Prints a warning to stderr if the fingerprint differs from the saved one, unless `collectComparisons` is active. */
export function warnOnFingerprintMismatch(saved: SavedFingerprint, computed: string): void {
  const comparison = compareWithSaved(saved, computed);
  if (collected !== undefined) collected.push(comparison);
  else if (comparison.verdict !== "valid") printLine(`Warning: ${comparison.text}.`, true);
}

/** Runs a command and returns its comparisons with a saved run, for the caller to report. */
export async function collectComparisons(runCommand: () => Promise<unknown>): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  collected = comparisons;
  try {
    await runCommand();
    return comparisons;
  } finally {
    collected = undefined;
  }
}
