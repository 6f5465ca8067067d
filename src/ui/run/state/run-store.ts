import { create } from "zustand";
import type { InputError } from "../../../base/index.ts";
import type { Frame, Judgement, RunInfo, ScenarioSource } from "../../../session/index.ts";
import type { RunData } from "../data/run-data.ts";
import { createSided } from "./sided-store.ts";

/** The state of the run on the page. An invalid document leaves the previous run in place. */
export type Phase = "opening" | "ready" | "bug";

/** The cause of the engine's end: a failed assertion in Lightcone, or the end of its worker. */
export interface Bug {
  readonly message: string;
  readonly event: number;
}

export interface RunState {
  readonly phase: Phase;
  readonly source: ScenarioSource | undefined;
  readonly info: RunInfo | undefined;
  /** `info` as it was when the run was opened. */
  readonly opened: RunInfo | undefined;
  /** Grows in place: read `version` to learn that it did. */
  readonly data: RunData | undefined;
  readonly version: number;
  readonly computedUs: number;
  readonly done: boolean;
  readonly budget: string | undefined;
  readonly fingerprint: string | undefined;
  readonly judgement: Judgement | undefined;
  /** The newest exact state that the engine answered with. */
  readonly frame: Frame | undefined;
  /** True while `frame` belongs to another time than the playhead and its replacement is late. Views hide or mark its values. */
  readonly isFrameStale: boolean;
  readonly errors: readonly InputError[];
  /** The document that could not be opened because of `errors`: the editor shows it until another one opens. */
  readonly refused: ScenarioSource | undefined;
  readonly bug: Bug | undefined;
}

export const emptyRun: RunState = {
  phase: "opening",
  source: undefined,
  info: undefined,
  opened: undefined,
  data: undefined,
  version: 0,
  computedUs: 0,
  done: false,
  budget: undefined,
  fingerprint: undefined,
  judgement: undefined,
  frame: undefined,
  isFrameStale: false,
  errors: [],
  refused: undefined,
  bug: undefined,
};

/** The run on the page. Only `engine/run-controller.ts` writes it. */
export const useRun = createSided<RunState>(emptyRun);

/** The branch that it is compared with; empty when none is. Written there as well. */
export const useCompared = create<RunState>(() => emptyRun);

export const runNow = (): RunState => useRun.getState();
