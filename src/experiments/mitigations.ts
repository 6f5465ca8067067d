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

/**
 * A change to a scenario's settings that might help the system recover from overload after a fault. Each mitigation is
 * taken from one of the scenario's claims, which states whether the system recovers with that change.
 */
export interface Mitigation {
  readonly description: string;
  readonly set: SweepSet;
  /**
   * The time from which `MitigationRun` counts operations, errors and retries. Normally, this is when the mitigation is
   * applied. If `isFromStart` is set, it is when the last fault begins.
   */
  readonly atUs: number;
  /** Whether the mitigation is in place from the start of the run, as opposed to being applied partway through. */
  readonly isFromStart?: boolean;
}

export interface MitigationSet {
  /**
   * The scenario that defines the mitigations and that they modify. Normally, this is the `source` argument of
   * `findMitigations`. If `isFromNextLesson` is set, it is the `next` argument: the next scenario in the series of
   * lessons.
   */
  readonly source: SweepSource;
  readonly isFromNextLesson: boolean;
  /** The scenario's seed. */
  readonly seed: string;
  /** The rate at which the scenario's clients send requests, per second. */
  readonly load: number;
  readonly list: readonly Mitigation[];
}

/** The result of one run, with or without a mitigation. */
export interface MitigationRun {
  /**
   * Whether the system recovered from the faults. Running the scenario by itself with the same settings gives the same
   * verdict.
   */
  readonly recovery: RunResult["recovery"];
  readonly untilUs: number;
  readonly successes: SuccessesOverTime;
  /** Number of operations started after the mitigation took effect. `errors` and `retries` cover the same period. */
  readonly operations: number;
  readonly errors: number;
  readonly retries: number;
}

/**
 * Returns the setting changes (mitigations) that might help a scenario's system recover, or undefined if there are
 * none. They come from the scenario's claims about whether the system recovers with different settings.
 *
 * @param next - The next scenario in the series of lessons. It is used instead if `source` has no such claims and both
 *   have the same services and clients. Its request rate is then set to that of `source`.
 */
export function findMitigations(source: SweepSource, next?: SweepSource): MitigationSet | undefined {
  const parsed = parseCombination(source, []);
  // The overrides in `source.set` may be invalid for this scenario. In that case, offer no mitigations.
  if (!parsed.ok) return undefined;
  const scenario = parsed.value;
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
 * Finds the scenario's claims about whether the system recovers with different settings, and returns each claim's
 * settings as a fix to try (a mitigation). Skips claims that change the request rate.
 *
 * @param load - The name of the scenario parameter that sets the request rate.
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

/**
 * Parses a scenario with the overrides that one of its claims specifies. Those overrides were validated when the
 * scenario was loaded, so a parse error is a bug.
 */
function read(source: SweepSource): Scenario {
  const scenario = parseCombination(source, []);
  assert(scenario.ok, scenario.ok ? "" : scenario.error.map(formatInputError).join("\n"));
  return scenario.value;
}
