import { useEffect, useRef, useState } from "react";
import { hashValue } from "../../../base/index.ts";
import { countCombinations, type PreparedSweep, type SweepRow } from "../../../experiments/index.ts";
import { startCrew } from "../../run/worker-pool/crew.ts";
import { runSweep } from "./run-sweep.ts";
import { forgetOldRows, keepRows, keptRows } from "./sweep-store.ts";
import { SweepRuns, type SweepPlan } from "./sweep-runs.ts";
import type { SweptDocument } from "./use-document.ts";

/** State of a sweep that has started. */
export interface Sweep {
  /** `refused` means that some combinations are invalid. The form shows the reason. */
  readonly phase: "running" | "done" | "paused" | "refused" | "failed";
  readonly prepared?: PreparedSweep;
  /** Mutated as runs complete. The object's identity does not change. */
  readonly runs?: SweepRuns;
  /** Set if `phase` is `failed`. */
  readonly error?: string;
  /**
   * Runs completed and wall-clock time elapsed since the sweep last started or resumed. Used to estimate the remaining
   * time.
   */
  readonly since: { readonly runs: number; readonly ms: number };
  readonly workers: number;
  readonly pause: () => void;
  readonly goOn: () => void;
}

interface State extends Omit<Sweep, "pause" | "goOn"> {
  /** The plan that `runs` belongs to. */
  readonly plan?: SweepPlan;
}

/** Interval between UI updates. It grows with the number of combinations, since each takes time to draw. */
const SHOW_MS = 150;
const SHOW_EACH_MS = 0.5;
/** Interval between writes to the result cache. */
const KEEP_MS = 1_000;

/** Runs a plan in workers and caches the results. Returns undefined if there is no plan. */
export function useSweep(
  document: SweptDocument | undefined,
  plan: SweepPlan | undefined,
): Sweep | undefined {
  const [round, setRound] = useState(0);
  const [state, setState] = useState<State>(BEFORE);
  const stop = useRef<(phase: State["phase"], error?: string) => void>(() => undefined);
  useEffect(() => {
    if (document === undefined || plan === undefined) return;
    // A resumed sweep reuses its results.
    const known = state.plan === plan ? state : undefined;
    const work = startWork(document, plan, setState, known);
    stop.current = work.stop;
    return () => work.stop("paused");
    // Incrementing `round` resumes the sweep. State updates must not restart it.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [document, plan, round]);
  if (plan === undefined) return undefined;
  return {
    ...state,
    pause: () => stop.current("paused"),
    goOn: () => setRound((one) => one + 1),
  };
}

const BEFORE: State = { phase: "running", since: { runs: 0, ms: 0 }, workers: 0 };

interface Work {
  /** Terminates the workers immediately, discarding runs in progress. */
  stop(phase: State["phase"], error?: string): void;
}

function startWork(
  document: SweptDocument,
  plan: SweepPlan,
  show: (state: State) => void,
  { prepared, runs }: Pick<State, "prepared" | "runs"> = {},
): Work {
  const crew = startCrew();
  const { source } = document.from;
  const name = hashValue([document.engine, source.text, source.set, plan.vary, plan.metrics ?? []]);
  let state: State = { ...BEFORE, workers: crew.size };
  if (prepared !== undefined && runs !== undefined) state = { ...state, plan, prepared, runs };
  let isOver = false;
  let unkept: SweepRow[] = [];
  let startMs = performance.now();
  const tell = (news: Partial<State>): void => {
    state = { ...state, ...news, since: { ...state.since, ms: performance.now() - startMs } };
    show(state);
  };
  const keep = (): void => {
    if (unkept.length > 0) void keepRows(name, plan.seeds, unkept);
    unkept = [];
  };
  const showing = setInterval(
    () => state.runs !== undefined && tell({}),
    SHOW_MS + SHOW_EACH_MS * countCombinations(plan.vary),
  );
  const keeping = setInterval(keep, KEEP_MS);
  const stop: Work["stop"] = (phase, error) => {
    if (isOver) return;
    isOver = true;
    crew.stop();
    clearInterval(showing);
    clearInterval(keeping);
    keep();
    tell({ phase, ...(error === undefined ? {} : { error }) });
  };
  const work = async (): Promise<"done" | "refused"> => {
    if (state.runs === undefined && !(await prepare())) return "refused";
    if (isOver) return "done";
    startMs = performance.now();
    await runSweep(crew, state.prepared!.source, state.runs!, (rows) => {
      for (const row of rows) unkept.push(row);
      state = { ...state, since: { ...state.since, runs: state.since.runs + rows.length } };
    });
    return "done";
  };
  const prepare = async (): Promise<boolean> => {
    const [answer] = await crew.doAll([source], async (api, one) => ({
      prepared: await api.prepareSweep(one, plan.vary, plan.metrics ?? []),
    }));
    const read = answer!.prepared;
    if (!read.ok) return false;
    const all = new SweepRuns(plan, read.value.columns);
    all.take(await keptRows(name, plan.seeds));
    if (!isOver) tell({ plan, prepared: read.value, runs: all });
    return true;
  };
  show(state);
  work().then(
    (phase) => stop(phase),
    (error: unknown) => stop("failed", error instanceof Error ? error.message : String(error)),
  );
  void forgetOldRows();
  return { stop };
}
