import { assert, formatInputError } from "../base/index.ts";
import {
  createRun,
  plannedFaults,
  successesOverTime,
  type TimelineFault,
  type RunResult,
  type Scenario,
  type SuccessesOverTime,
} from "../scenario/index.ts";
import { variedLoad } from "./load-search.ts";
import { parseCombination, type SweepSet, type SweepSource } from "./sweep/sweep.ts";

/** A change of settings for which a lesson claims that the system does or does not recover. */
export interface Mitigation {
  readonly description: string;
  readonly set: SweepSet;
  /**
   * The time at which the mitigation takes effect. If its settings apply to the whole run, this is the time at which
   * the last fault begins.
   */
  readonly atUs: number;
  /** Whether the setting applies to the whole run. */
  readonly isFromStart?: boolean;
}

export interface MitigationSet {
  /** The scenario that the mitigations modify: the requested one or the next lesson's. */
  readonly source: SweepSource;
  readonly isFromNextLesson: boolean;
  /** The scenario's seed. */
  readonly seed: string;
  /** Requests per second. */
  readonly load: number;
  readonly list: readonly Mitigation[];
}

/** The result of one run, with or without a mitigation. */
export interface MitigationRun {
  /** The same verdict as in a single run with these settings. */
  readonly recovery: RunResult["recovery"];
  readonly untilUs: number;
  readonly successes: SuccessesOverTime;
  /** Number of operations started since the mitigation. `errors` and `retries` cover the same period. */
  readonly operations: number;
  readonly errors: number;
  readonly retries: number;
}

/**
 * Returns the mitigations that a scenario's claims describe. If there are none, falls back to the mitigations of the
 * next lesson, run at this scenario's load. The next lesson must then have the same systems and clients. Returns
 * undefined if neither lesson has any mitigations.
 */
export function findMitigations(source: SweepSource, next?: SweepSource): MitigationSet | undefined {
  const asked = parseCombination(source, []);
  // The settings may not be valid for this lesson.
  if (!asked.ok) return undefined;
  const scenario = asked.value;
  const load = variedLoad(scenario);
  if (!load.ok) return undefined;
  const common = { seed: scenario.seed, load: load.value.load };
  const own = mitigationsOf(source, scenario, load.value.parameter);
  if (own.length > 0) return { ...common, source, isFromNextLesson: false, list: own };
  if (next === undefined) return undefined;
  const nextAtSameLoad = { ...next, set: [...next.set, [load.value.path, `${common.load}/s`] as const] };
  const other = parseCombination(nextAtSameLoad, []);
  if (!other.ok || systemsKey(other.value) !== systemsKey(scenario)) return undefined;
  const list = mitigationsOf(nextAtSameLoad, other.value, load.value.parameter);
  return list.length === 0 ? undefined : { ...common, source: nextAtSameLoad, isFromNextLesson: true, list };
}

/** Runs a mitigation to completion. Use the same `seed` for all runs that are compared. */
export function runMitigation(source: SweepSource, { set, atUs }: Mitigation, seed: string): MitigationRun {
  const counts = ["operations", "operations-ok", "attempts", "operations-in-flight"].map(
    (name) => `${name} from ${atUs / 1e6}s`,
  );
  const measured = [
    ["checks", "[]"],
    ["claims", "[]"],
    ["metrics", JSON.stringify(counts)],
  ] as const;
  const run = createRun(read({ ...source, set: [...source.set, ...set, ...measured] }), {
    seed,
    trace: "off",
    record: "least",
    analyzesRecovery: true,
  });
  while (run.advance({ maxEvents: Infinity }) === "running");
  const { metrics, recovery } = run.result();
  const [operations, ok, attempts, inFlight] = counts.map((name) => metrics[name] ?? 0) as [
    number,
    number,
    number,
    number,
  ];
  const successes = successesOverTime(run.cluster);
  assert(successes !== undefined, "a metrics-only run must record its operations in bins");
  return {
    recovery,
    untilUs: run.cluster.spec.untilUs,
    successes,
    operations,
    errors: operations - ok - inFlight,
    retries: Math.max(0, attempts - operations),
  };
}

/**
 * Returns a mitigation for each claim that is about recovery and overrides some settings. Claims that override the load
 * are skipped.
 */
function mitigationsOf(source: SweepSource, scenario: Scenario, load: string): Mitigation[] {
  const baseline = enabledFaults(scenario);
  const known = new Set(baseline.map(faultKey));
  const isRecoveryClaim = (description: string): boolean =>
    scenario.document.claims?.some(
      (claim) => claim.description === description && /recovered|recovery-time/.test(claim.expect),
    ) ?? false;
  return scenario.variantClaims
    .filter(
      ({ description, set }) =>
        set.length > 0 && set.every(([name]) => name !== load) && isRecoveryClaim(description),
    )
    .map(({ description, set }) => {
      const added = enabledFaults(read({ ...source, set: [...source.set, ...set] })).filter(
        (fault) => !known.has(faultKey(fault)),
      );
      const times = (added.length > 0 ? added : baseline.slice(-1)).map(({ atUs }) => atUs);
      return { description, set, atUs: Math.min(...times), isFromStart: added.length === 0 };
    });
}

function enabledFaults(scenario: Scenario): readonly TimelineFault[] {
  return plannedFaults(scenario, scenario.seed).filter(({ disabled }) => !disabled);
}

const faultKey = ({ atUs, text }: TimelineFault): string => `${atUs} ${text}`;

const systemsKey = ({ document }: Scenario): string => JSON.stringify([document.services, document.clients]);

/** Parses a scenario with settings from its own validated claims, so a failure is a bug. */
function read(source: SweepSource): Scenario {
  const scenario = parseCombination(source, []);
  assert(scenario.ok, scenario.ok ? "" : scenario.error.map(formatInputError).join("\n"));
  return scenario.value;
}
