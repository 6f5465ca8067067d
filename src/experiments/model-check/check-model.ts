/** Model checks a scenario in one call, with results that are plain data. */
import { err, groupDigits, ok, type Result } from "../../base/index.ts";
import { compile, systemsOf, type Scenario } from "../../scenario/index.ts";
import type { CounterexampleStep } from "./counterexample.ts";
import { monitorsOf } from "./ghost-states.ts";
import { countInterleavings } from "./interleavings.ts";
import { ModelChecker, type ModelCheckResult } from "./model-checker.ts";

export interface ModelBounds {
  /** The scenario's `modelCheck` section, with its defaults. Undefined if it has none. */
  readonly declared: Scenario["document"]["modelCheck"];
  /** Whether some invariant is about client operations. */
  readonly servesClients: boolean;
}

/** Returns why the model checker cannot run a scenario, or undefined if it can. */
export function whyNotCheckable({ document }: Scenario): string | undefined {
  if (document.controllers !== undefined)
    return "the rules under `controllers` depend on time, but the model checker has none";
  const router = systemsOf(document).find(({ program }) => program.sharding !== undefined);
  if (router !== undefined)
    return `"${router.name!}" has \`shards\`, which the model checker does not support`;
  const managed = systemsOf(document).find(({ settings }) => settings.replicaSet !== undefined);
  return (
    managed && `"${managed.name!}" is a replica set, but the model checker requires a fixed set of nodes`
  );
}

/** Returns the bounds of a scenario, or the reason that there is nothing to model check. */
export function readModelBounds(scenario: Scenario): Result<ModelBounds, string> {
  const { modelCheck: declared, cluster } = scenario.document;
  const refusal = whyNotCheckable(scenario);
  if (refusal !== undefined) return err(`${refusal}.`);
  // The invariants of services are about time and load, which the model checker does not model.
  const isService = cluster === undefined;
  const monitors = monitorsOf(compile(scenario));
  if (declared === undefined && (isService || monitors.length === 0))
    return err(
      "The scenario needs a cluster whose protocol has invariants, such as Raft or two-phase commit.",
    );
  return ok({ declared, servesClients: monitors.some(({ servesClients }) => servesClients) });
}

export interface ModelCheckReport {
  readonly result: ModelCheckResult;
  /** The shortest counterexample, as scenario text. */
  readonly counterexample: string | undefined;
  readonly steps: readonly CounterexampleStep[];
}

/** Explores states until the search ends or reaches a limit. `onProgress` receives the number of states found. */
export function checkModel(
  scenario: Scenario,
  maxStates: number,
  onProgress: (states: number) => void,
): ModelCheckReport {
  const checker = new ModelChecker(scenario);
  const limits = { states: maxStates, bytes: scenario.limits.memoryBytes };
  let ended;
  while ((ended = checker.advanceWithin(limits)) === undefined) onProgress(checker.search.table.count);
  const result = checker.finish(ended);
  return { result, counterexample: checker.counterexample, steps: checker.counterexampleSteps };
}

export interface InterleavingCount {
  readonly interleavings: number | null;
  /** Why there is no count. */
  readonly why?: string | undefined;
}

/** Maximum number of steps for counting interleavings. Reaching it takes a few seconds. */
const MAX_COUNTING_STEPS = 2_000_000;

export function countAllInterleavings(scenario: Scenario): InterleavingCount {
  const { search } = new ModelChecker(scenario);
  const interleavings = countInterleavings(search, MAX_COUNTING_STEPS);
  if (interleavings < 0)
    return {
      interleavings: null,
      why: `too many interleavings to count: more than ${groupDigits(MAX_COUNTING_STEPS)} steps, or a run that may never end`,
    };
  return search.locals.randomizedNodes.size > 0
    ? { interleavings: null, why: "a program makes random choices, and only one of them is explored" }
    : { interleavings };
}
