import { create } from "zustand";
import type { InputError } from "../../../base/index.ts";
import type { Frame, RunInfo, ScenarioSource, RunData } from "../../../session/index.ts";
import type { BranchSnapshot } from "../engine/branch-runs.ts";
import { createSided } from "./sided-store.ts";

/**
 * The loading status of the run page:
 *
 * - `opening`: no scenario has finished loading yet.
 * - `ready`: loading has finished. If the scenario was invalid, `errors` is set and any previous run stays open.
 * - `bug`: the engine has stopped because of an internal failure.
 */
export type Phase = "opening" | "ready" | "bug";

/** The reason the engine stopped: a failed internal assertion or a dead worker. */
export interface EngineFailure {
  readonly message: string;
  readonly event: number;
}

export interface RunState extends Omit<BranchSnapshot, "data"> {
  readonly phase: Phase;
  readonly source: ScenarioSource | undefined;
  readonly info: RunInfo | undefined;
  /** `info` as it was when the run was opened. */
  readonly opened: RunInfo | undefined;
  /** `info` as it was when the user stopped the computation. Any edit replaces `info`, and thus resumes it. */
  readonly stopped: RunInfo | undefined;
  /** Mutated in place. Subscribe to `version` to detect changes. */
  readonly data: RunData | undefined;
  readonly version: number;
  /**
   * The most recent snapshot of the complete simulation state (nodes, links, and messages) received from the engine.
   */
  readonly frame: Frame | undefined;
  /**
   * Whether the state snapshot in `frame` is noticeably out of date: the playhead has moved, and the snapshot for the
   * new position has not arrived within `STALE_AFTER_MS`. Views then hide the old values or flag them.
   */
  readonly isFrameStale: boolean;
  readonly errors: readonly InputError[];
  /** The scenario that failed to open with `errors`. The editor shows it until another scenario opens. */
  readonly rejectedSource: ScenarioSource | undefined;
  readonly bug: EngineFailure | undefined;
}

export const emptyRun: RunState = {
  phase: "opening",
  source: undefined,
  info: undefined,
  opened: undefined,
  stopped: undefined,
  data: undefined,
  version: 0,
  computedUs: 0,
  done: false,
  budget: undefined,
  fingerprint: undefined,
  report: undefined,
  frame: undefined,
  isFrameStale: false,
  errors: [],
  rejectedSource: undefined,
  bug: undefined,
};

/** The open run. Updated by the modules in `engine/`; the editor also sets `errors`. */
export const useRun = createSided<RunState>(emptyRun);

/** The compared branch, or `emptyRun` if there is none. Written only by the modules in `engine/`. */
export const useCompared = create<RunState>(() => emptyRun);

export function useRunData(): Pick<RunState, "info" | "data"> {
  return { info: useRun((state) => state.info), data: useRun((state) => state.data) };
}

export const runNow = (): RunState => useRun.getState();

export const isStopped = ({ info, stopped } = runNow()): boolean => info !== undefined && stopped === info;

/** Returns whether the simulation has halted before the end of the run, at the user's request or at a limit. */
export const isCutShort = (run = runNow()): boolean =>
  !run.done && (isStopped(run) || run.budget !== undefined);
