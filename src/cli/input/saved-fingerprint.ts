import { ENGINE, type Verdict } from "../../scenario/index.ts";
import { tell } from "../output/print.ts";

/** The fingerprint that a saved run carries, and the engine that computed it. */
export interface SavedFingerprint {
  readonly fingerprint: string;
  readonly engine: string;
}

/** A run that was computed to its end, compared with the one that was saved. */
export interface Comparison {
  readonly saved: SavedFingerprint;
  /** Unknown for another run by another engine: engines may differ. */
  readonly verdict: Verdict;
  /** In one sentence without a full stop. */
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

/** Warns on stderr when a run is not the one that was saved. */
export function warnOfOther(saved: SavedFingerprint, computed: string): void {
  const { verdict, text } = compareWithSaved(saved, computed);
  if (verdict !== "valid") tell(`Warning: ${text}.`, true);
}
