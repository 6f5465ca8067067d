import { create } from "zustand";
import type { Family, Results } from "../../../checkers/index.ts";
import type { RunData } from "../../../session/index.ts";

/** Consistency verdicts known so far for one run's history. */
export interface RunLevels {
  /** Number of history entries checked. The history may have grown since. */
  readonly entries: number;
  readonly operations: number;
  readonly family: Family;
  readonly results: Results;
  /** Anomalies found in transactions, by Adya's names. */
  readonly anomalies: readonly string[];
  /** `stopped` means canceled by the user; `failed` means that the checker failed. */
  readonly phase: "checking" | "done" | "stopped" | "failed";
  /** Level currently being checked. */
  readonly checking?: string;
  readonly elapsedMs: number;
}

interface LevelsState {
  /** Run that the verdicts belong to. They are not shown for any other run. */
  readonly data: RunData | undefined;
  readonly levels: RunLevels | undefined;
}

/** Verdicts of the most recently checked run. Only `check-run.ts` writes this store. */
export const useLevelsStore = create<LevelsState>(() => ({ data: undefined, levels: undefined }));
