import { create } from "zustand";
import type { Family } from "../../../checkers/index.ts";
import type { RunData } from "../../run/data/run-data.ts";
import type { Results } from "./verdicts.ts";

/** Verdicts of one run's history under the consistency models, as far as they are known. */
export interface RunLevels {
  /** Entries of the history that were judged; more may have come since. */
  readonly entries: number;
  readonly operations: number;
  readonly family: Family;
  readonly results: Results;
  /** Adya's names of the anomalies found in transactions. */
  readonly anomalies: readonly string[];
  /** `stopped` by the reader; `failed`: the checker could not go on. */
  readonly phase: "judging" | "done" | "stopped" | "failed";
  /** The level that is being judged. */
  readonly judging?: string;
  readonly tookMs: number;
}

interface LevelsState {
  /** The run they belong to; another run's levels are not shown. */
  readonly data: RunData | undefined;
  readonly levels: RunLevels | undefined;
}

/** The run that was judged last. Only `judge-run.ts` writes it. */
export const useLevelsStore = create<LevelsState>(() => ({ data: undefined, levels: undefined }));
