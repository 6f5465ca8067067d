import { create } from "zustand";
import { hashValue } from "../../../base/index.ts";
import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import type { Settings } from "../../shared/navigation/route.ts";
import { formHash, sweepHash } from "./experiment-urls.ts";

export type ExperimentKind =
  | "sweep"
  | "study"
  | "sensitivity"
  | "optimize"
  | "threshold"
  | "scaled-run"
  | "fuzz"
  | "rare-event"
  | "model-check";

/** State of the sweep form before the runs start. */
export interface Draft {
  readonly vary: Settings;
  readonly seeds: number;
  /** Sampling plan. Absent to run every combination. */
  readonly sample?: string;
  /** Comma-separated metric names, as typed. */
  readonly metrics: string;
}

/** The constraint that an optimization must meet, and the cost that it minimizes. */
export interface Goal {
  readonly constraint: string;
  readonly cost: string;
}

/** Where the user left off in the experiments of one scenario. */
interface Memory {
  /** URL fragment of the run that the user came from, with its branches and position. */
  readonly runHash?: string;
  readonly lastKind?: ExperimentKind;
  /** The last URL fragment of each experiment. It identifies the cached results. */
  readonly hashes?: Partial<Record<ExperimentKind, string>>;
  /** The form that sweeps, sensitivity analyses, and optimizations share. */
  readonly draft?: Draft;
  readonly goal?: Goal;
}

const MAX_SCENARIOS = 50;

const store = createPersistedStore<{ readonly recent: readonly (Memory & { readonly key: string })[] }>(
  "lightcone-experiments",
  { recent: [] },
);

/** The seed is not part of the key, because experiments choose their own seeds. */
const keyOf = ({ of, set = [] }: ScenarioRef): string => hashValue([of, set]);

export function recall(scenario: ScenarioRef): Memory {
  const key = keyOf(scenario);
  return store.getState().recent.find((memory) => memory.key === key) ?? {};
}

export function remember(scenario: ScenarioRef, change: Memory): void {
  const key = keyOf(scenario);
  const before = recall(scenario);
  const memory = { ...before, ...change, hashes: { ...before.hashes, ...change.hashes }, key };
  const others = store.getState().recent.filter((other) => other.key !== key);
  store.setState({ recent: [memory, ...others].slice(0, MAX_SCENARIOS) });
}

/** Returns the URL fragment of an experiment as the user left it. Default: the experiment that was open last. */
export function experimentHash(scenario: ScenarioRef, kind = recall(scenario).lastKind ?? "sweep"): string {
  const remembered = recall(scenario).hashes?.[kind];
  if (remembered !== undefined) return remembered;
  if (kind === "scaled-run") return formHash(kind, scenario, [["run", "true"]]);
  return kind === "sensitivity" || kind === "optimize"
    ? sweepHash({ ...scenario, vary: [], form: kind })
    : formHash(kind, scenario);
}

/** The safe load that the last recovery threshold search found, and the scenario text that it applies to. */
export const useSafeLoad = create(() => ({ text: "", perSecond: 0 }));

/** Records the URL fragment of a study under its scenario's text, which all of its runs share. */
export const rememberStudy = (text: string, hash: string): void =>
  remember({ of: text }, { hashes: { study: hash } });

export const recallStudy = (text: string): string | undefined => recall({ of: text }).hashes?.study;
