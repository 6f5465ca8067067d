import {
  addValue,
  createMoments,
  formatDuration,
  formatList,
  formatTime,
  toPercent,
  valuesOf,
  groupDigits,
} from "../../base/index.ts";
import { hasDefiniteResult, toOperations } from "../../history/index.ts";
import {
  clientGroupsOf,
  createRun,
  extendRun,
  RAISE_LIMITS_ADVICE,
  describeShortRun,
  drainingBurst,
  findClosedLoopBeat,
  findFeedback,
  namesInUse,
  fillingCache,
  spentReserve,
  growingBacklog,
  growingInFlight,
  isDone,
  laterRequests,
  pendingReaction,
  type Run,
} from "../../scenario/index.ts";
import {
  findRareBranch,
  findRareFeedback,
  findRareReaction,
  findUnseenOutage,
} from "../rare-event/rare-branch.ts";
import { findHeavyTail, findLateLoad, findScheduledChange, findTemporaryLoad } from "./stationarity.ts";
import { seriesMean, steadyMean, type SteadyMean } from "../statistics/steady-mean.ts";
import type { Estimate } from "../statistics/estimate.ts";
import { createStressRun, type StressRun } from "./stress-run.ts";

/** The steady-state mean latency of one client group in ms, or the reason why the run does not give one. */
export type SteadyLatency =
  | (Extract<SteadyMean, { kind: "found" }> & {
      /** Fraction of the group's requests that succeeded. The mean covers only those. */
      readonly successRatio: number;
      /**
       * A warning that the measured latency may not hold beyond the simulated time. Present if the scenario has a
       * feedback loop, such as retries, through which a later burst of load could overload the system permanently.
       */
      readonly caveat?: string;
    })
  | Inconclusive;

type ClientGroups = ReturnType<typeof clientGroupsOf>;

interface Inconclusive {
  readonly kind: "inconclusive";
  readonly reason: string;
}

interface Latencies {
  readonly kind: "measured";
  /** Latencies of successful requests in ms, in order of invocation. */
  readonly values: readonly number[];
  readonly successRatio: number;
}

interface Request {
  readonly invokeUs: number;
  /** Undefined if the request failed or is still in flight. */
  readonly latencyUs: number | undefined;
}

/**
 * The minimum fraction of requests that must succeed. Failed or unfinished requests have no latency and are usually the
 * slowest, so omitting more than a few would bias the mean.
 */
const MIN_SUCCESS_RATIO = 0.999;
/** To confirm that the estimated mean latency is stable, the run is continued to this multiple of its duration. */
const LOOKAHEAD_FACTOR = 4;
/**
 * An estimate of the mean latency is verified by simulating past the end of the run and comparing the later latencies
 * with the estimate. This is the confidence level of the interval used in that comparison.
 */
const LOOKAHEAD_CONFIDENCE = 0.99;
/**
 * An estimate of the mean latency is verified by simulating past the end of the run. If the later mean differs from the
 * estimate by less than this fraction, the estimate still counts as confirmed.
 */
const MIN_SHIFT = 0.01;
/**
 * The minimum number of latencies for detecting a trend. A shorter series may rise only because of one ordinary busy
 * period.
 */
const MIN_VALUES_FOR_TREND = 500;
/** All client groups must start within this initial fraction of the run. */
const MAX_START_FRACTION = 0.1;
/**
 * Threshold for treating a closed-loop client's requests as random instead of periodic.
 *
 * The time between the client's requests (one cycle) varies, so its requests drift away from a fixed schedule. The
 * threshold is the variance that this drift, measured in cycles, must reach by the end of the run. At a variance of 1 /
 * (2π²), the position within a cycle is no longer predictable. The threshold is about 100 times that.
 */
const MIN_PHASE_VARIANCE = 5;
const TOO_RARE = "the run is too short to sample a rare event";

/**
 * Estimates the steady-state mean latency of each client group from a finished run that recorded its history. Idle
 * groups are omitted.
 *
 * If the main run can give an estimate, up to three auxiliary runs support it:
 *
 * - A pilot run with another seed determines the warm-up and whether the run is long enough (see `steadyMean`).
 * - A continuation of the main run checks that the latency stays the same later.
 * - A stress run checks that the system recovers when its servers stall (see `createStressRun`).
 *
 * @param execute - Runs an auxiliary run to completion.
 */
export async function steadyLatencies(
  run: Run,
  confidence: number,
  execute: (pilot: Run) => unknown,
): Promise<Readonly<Record<string, SteadyLatency>>> {
  const { scenario, seed, cluster } = run;
  const groups = activeGroups(run);
  const measured = measureGroups(run, groups);
  let pilots: readonly (Latencies | Inconclusive)[] = [];
  if (measured.some(({ kind }) => kind === "measured")) {
    const pilot = createRun(scenario, {
      seed: `${seed}.pilot`,
      record: "full",
      untilUs: cluster.spec.untilUs,
    });
    await execute(pilot);
    pilots = measureGroups(pilot, groups);
  }
  const caveats = findFeedback(scenario, groups).map((feedback) => describeMetastability(run, feedback));
  const estimateFor = (index: number, level: number): SteadyLatency => {
    const main = measured[index]!;
    return main.kind === "measured" ? estimate(main, pilots[index]!, level, caveats[index]) : main;
  };
  const lookaheadEstimates = groups.map((_, index) => estimateFor(index, LOOKAHEAD_CONFIDENCE));
  const { untilUs } = cluster.spec;
  const longer = lookaheadEstimates.some(({ kind }) => kind === "found")
    ? extendRun(run, LOOKAHEAD_FACTOR * untilUs)
    : undefined;
  if (longer !== undefined) await execute(longer);
  const later = longer && laterRequests(longer.cluster, untilUs);
  const isAtRisk =
    caveats.some((caveat) => caveat !== undefined) ||
    cluster.nodes.some(
      ({ program, state }) => state !== undefined && program.recovery?.isAdaptive?.(state) === true,
    );
  const stress =
    isAtRisk && longer !== undefined && isDone(longer.cluster) ? createStressRun(run, longer) : undefined;
  if (stress !== undefined) await execute(stress.run);
  const confirm = (index: number, name = ""): SteadyLatency => {
    const mean = lookaheadEstimates[index]!;
    if (mean.kind !== "found") return mean;
    const shift = findLaterChange(mean, name, later!);
    const endUs = later!.endUs < 1e6 ? later!.endUs : Math.floor(later!.endUs / 1e6) * 1e6;
    const change =
      shift === undefined
        ? findLateLoad(scenario, untilUs)
        : `if the run continues to ${formatDuration(endUs)}, ${shift}`;
    if (change !== undefined) return inconclusive(`the current state will not last: ${change}`);
    if (!isDone(longer!.cluster))
      return inconclusive(
        `the estimate is unconfirmed because a run ${LOOKAHEAD_FACTOR} times as long stopped early. ${RAISE_LIMITS_ADVICE}, or allow more time`,
      );
    const rare =
      findRareReaction(longer!) ??
      findRareFeedback(run, longer!) ??
      findUnseenOutage(longer!, stress?.run ?? longer!, 1 - MIN_SUCCESS_RATIO);
    if (rare !== undefined) return inconclusive(`${TOO_RARE}: ${rare}`);
    const collapse = stress && findCollapse(mean, name, stress);
    return collapse === undefined ? estimateFor(index, confidence) : inconclusive(collapse);
  };
  return Object.fromEntries(groups.map(({ name }, index) => [name ?? "clients", confirm(index, name)]));
}

function describeMetastability({ cluster }: Run, feedback: readonly string[]): string | undefined {
  if (feedback.length === 0) return undefined;
  return `The interval describes only the regime observed during the first ${formatDuration(cluster.spec.untilUs)}. A burst of load can sustain itself through ${formatList(feedback)}, so the system may collapse later; \`lightcone rare-event\` estimates how soon.`;
}

/**
 * Describes how a client group fails to return to its estimated latency after the stalls of a stress run. Returns
 * undefined if it recovers.
 */
function findCollapse(
  mean: Extract<SteadyMean, { kind: "found" }>,
  group: string,
  { run: { cluster }, stallUs, settledUs }: StressRun,
): string | undefined {
  const stalls = `a run in which the servers repeatedly stall for ${formatTime(stallUs)}`;
  if (!isDone(cluster))
    return `the estimate is unconfirmed because ${stalls} stopped early. ${RAISE_LIMITS_ADVICE}, or allow more time`;
  const change = findLaterChange(mean, group, laterRequests(cluster, settledUs));
  return (
    change &&
    `the current state may be only metastable: in ${stalls}, ${change}, long after the last stall. \`lightcone rare-event\` estimates the time until a collapse`
  );
}

/**
 * Compares a client group's estimated mean latency with requests that the estimate did not cover, from a continuation
 * of the run or from a stress run. Returns a description if too many of those requests fail or their mean latency
 * differs, and undefined otherwise.
 */
function findLaterChange(
  { low, high, values }: Extract<SteadyMean, { kind: "found" }>,
  group: string,
  { groups }: ReturnType<typeof laterRequests>,
): string | undefined {
  const sum = (column: "requests" | "succeeded" | "latencyUs"): number =>
    (groups.get(group) ?? []).reduce((all, totals) => all + totals[column], 0);
  const [requests, succeeded] = [sum("requests"), sum("succeeded")];
  const tolerated = (1 - MIN_SUCCESS_RATIO) * requests;
  if (requests - succeeded > tolerated + 3 * Math.sqrt(tolerated))
    return `${toPercent(1 - succeeded / requests, 1)}% of the later requests fail or are still in flight`;
  if (succeeded === 0) return undefined;
  const [currentMs, laterMs] = [(low + high) / 2, sum("latencyUs") / succeeded / 1000];
  // Both the estimate (`currentMs`) and the mean of the later requests (`laterMs`) have sampling error, so allow for
  // both. `high - low`, the width of the estimate's confidence interval, is twice its margin of error.
  const margin = Math.max((high - low) * Math.sqrt(1 + values / succeeded), MIN_SHIFT * currentMs);
  return Math.abs(laterMs - currentMs) > margin
    ? `the mean latency changes from ${Number(currentMs.toPrecision(3))} ms to ${Number(laterMs.toPrecision(3))} ms`
    : undefined;
}

/** Returns the client groups that sent a request, or all of them if none did. */
function activeGroups({ scenario, cluster }: Run): ClientGroups {
  const senders = new Set(valuesOf(cluster.history).map(({ node }) => cluster.spec.nodes[node]!.group));
  const groups = clientGroupsOf(scenario.document);
  const active = groups.filter(({ name }) => senders.has(name));
  return active.length === 0 ? groups : active;
}

function estimate(
  main: Latencies,
  pilot: Latencies | Inconclusive,
  confidence: number,
  caveat: string | undefined,
): SteadyLatency {
  if (pilot.kind === "inconclusive") return inconclusive(`in a pilot run with another seed, ${pilot.reason}`);
  const { values } = main;
  // `pilot` holds the latencies of a second run with another seed. If they equal those of the main run, the scenario is
  // deterministic. The batch-means confidence interval then does not apply, because it assumes random errors. A
  // deterministic run can still change after any length of time, when periodic events drift into another relative
  // phase.
  if (
    values.length === pilot.values.length &&
    values.every((value, index) => value === pilot.values[index])
  ) {
    const meanMs = Number(createMoments(values).mean.toPrecision(3));
    return inconclusive(
      `a pilot run with another seed has exactly the same latencies, so a confidence interval has no statistical basis. Their mean in this run, including any warm-up, is ${meanMs} ms`,
    );
  }
  const mean = steadyMean(values, pilot.values, confidence);
  if (mean.kind === "found" && mean.low < 0)
    return inconclusive(
      "the confidence interval includes negative latencies: the batch means vary too much for the method to apply",
    );
  if (mean.kind === "found" && pilot.values.length >= mean.warmUp + MIN_VALUES_FOR_TREND) {
    const [own, other] = [values, pilot.values].map((series) =>
      seriesMean(series.slice(mean.warmUp), LOOKAHEAD_CONFIDENCE),
    ) as [Estimate, Estimate];
    if (own.low > other.high || other.low > own.high)
      return inconclusive(
        `a pilot run with another seed differs by more than the variation within a run explains: the mean latency is ${Number(other.value.toPrecision(4))} ms in the pilot run and ${Number(own.value.toPrecision(4))} ms in this run. Use --seeds instead of --steady-state`,
      );
  }
  return mean.kind === "found"
    ? { ...mean, successRatio: main.successRatio, ...(caveat === undefined ? {} : { caveat }) }
    : inconclusive(
        `the run is too short: it has ${groupDigits(mean.values)} requests and needs about ${groupDigits(mean.atLeast)}. If that number keeps growing in longer runs, the system may be at its capacity and have no steady state`,
      );
}

function measureGroups(run: Run, groups: ClientGroups): readonly (Latencies | Inconclusive)[] {
  const { cluster } = run;
  const problem = findProblem(run, groups);
  if (problem !== undefined) return groups.map(() => inconclusive(problem));
  const entries = valuesOf(cluster.history);
  const requests = new Map(groups.map(({ name = "clients" }) => [name, [] as Request[]]));
  const startUs = Math.max(...groups.map(({ workload }) => (workload as { from?: number }).from ?? 0));
  for (const operation of toOperations(entries)) {
    const { invokeEntry, invokeUs = 0, completeUs } = operation;
    if (invokeUs < startUs) continue;
    const latencyUs =
      completeUs !== undefined && hasDefiniteResult(operation) ? completeUs - invokeUs : undefined;
    const group = cluster.spec.nodes[entries[invokeEntry]!.node]!.group ?? "clients";
    requests.get(group)?.push({ invokeUs, latencyUs });
  }
  return Array.from(requests.values(), (ofGroup) => measure(ofGroup, cluster.spec.untilUs));
}

function findProblem(run: Run, groups: ClientGroups): string | undefined {
  const { scenario, cluster } = run;
  if (!isDone(cluster)) return "the run stopped early";
  const change = findScheduledChange(scenario, groups);
  if (change !== undefined) return `there is no steady state: ${change}`;
  // A client group that is active for only part of the run changes the load that other groups see, so they have no
  // steady state. If it is the only group, it is simply measured while it is active.
  const temporary =
    groups.length > 1
      ? findTemporaryLoad(
          { ...scenario, untilUs: Infinity },
          groups,
          MAX_START_FRACTION * cluster.spec.untilUs,
        )
      : undefined;
  if (temporary !== undefined)
    return `${temporary}; every client group must start within the first tenth of the run and never stop`;
  const cycle = describeShortRun(scenario, cluster.spec.untilUs);
  if (cycle !== undefined) return cycle;
  const beat = findClosedLoopBeat(scenario, cluster.spec.untilUs, regularCycles(run, groups));
  if (beat !== undefined) return `the run may not sample every phase of a cycle: ${beat}`;
  const names = namesInUse(scenario.document);
  const growth = growingBacklog(cluster, names) ?? growingInFlight(cluster);
  if (growth !== undefined) return `the system is overloaded: ${growth}`;
  const reserve = drainingBurst(cluster) ?? spentReserve(cluster, 0, names);
  if (reserve !== undefined) return `the current state will not last: ${reserve}`;
  const filling = fillingCache(cluster);
  if (filling !== undefined) return `the system is still warming up: ${filling}`;
  const pending = pendingReaction(cluster, 0, names);
  if (pending !== undefined) return `the system has not settled: ${pending}`;
  const tail = findHeavyTail(scenario);
  if (tail !== undefined) return `latency may have no finite mean or variance: ${tail}`;
  const rare = findRareBranch(run, "mean") ?? findRareReaction(run);
  return rare && `${TOO_RARE}: ${rare}`;
}

/**
 * Returns the mean time between a client's requests, in microseconds, for each closed-loop group with nearly periodic
 * requests. A group qualifies if that time varies so little that its clients stay close to a fixed schedule for the
 * whole run (see `MIN_PHASE_VARIANCE`).
 */
function regularCycles({ cluster }: Run, groups: ClientGroups): Map<string, number> {
  const closed = groups.filter(
    ({ workload }) => (workload as { thinkTime?: unknown }).thinkTime !== undefined,
  );
  const gaps = new Map(closed.map(({ name = "clients" }) => [name, createMoments([])]));
  const lastUs = new Map<number, number>();
  for (const { type, node, timeUs } of valuesOf(cluster.history)) {
    const own = gaps.get(cluster.spec.nodes[node]!.group ?? "clients");
    if (type !== "invoke" || own === undefined) continue;
    if (lastUs.has(node)) addValue(own, timeUs - lastUs.get(node)!);
    lastUs.set(node, timeUs);
  }
  return new Map(
    closed.flatMap(({ name = "clients", clients }) => {
      const { count, mean, squares } = gaps.get(name)!;
      // A client's drift from a fixed request schedule is a random walk with one step per request. `squares` is the sum
      // of the variances of those steps, over all clients of the group.
      const isRegular = count > 0 && squares / clients.length < MIN_PHASE_VARIANCE * mean * mean;
      return isRegular ? [[name, mean] as const] : [];
    }),
  );
}

function measure(requests: readonly Request[], untilUs: number): Latencies | Inconclusive {
  const all = latenciesOf(requests);
  if (all.length === 0) return inconclusive("no request succeeded");
  if (isRising(all))
    return inconclusive("latency is still rising at the end: the system is overloaded or still warming up");
  // Exclude requests that started within `maxUs`, the longest latency, of the end of the run. Of those, only the fast
  // ones have completed, which would bias the mean.
  const maxUs = requests.reduce((max, { latencyUs = 0 }) => Math.max(max, latencyUs), 0);
  const early = requests.filter(({ invokeUs }) => invokeUs + maxUs <= untilUs);
  const values = latenciesOf(early);
  const missing = early.length - values.length;
  const successRatio = values.length / early.length;
  return successRatio < MIN_SUCCESS_RATIO
    ? inconclusive(
        `${missing} of ${early.length} requests failed or are still in flight, so the mean of the others would be biased`,
      )
    : { kind: "measured", values, successRatio };
}

function latenciesOf(requests: readonly Request[]): number[] {
  return requests.flatMap(({ latencyUs }) => (latencyUs === undefined ? [] : latencyUs / 1000));
}

/**
 * Returns whether a series is still rising: every value in its last fifth exceeds the mean of its second fifth. The
 * first fifth is ignored, because it can contain a warm-up that has ended.
 */
function isRising(values: readonly number[]): boolean {
  if (values.length < MIN_VALUES_FOR_TREND) return false;
  const fifth = Math.floor(values.length / 5);
  const earlier = values.slice(fifth, 2 * fifth).reduce((sum, value) => sum + value, 0) / fifth;
  // Require a rise of more than 1%, so that rounding errors cannot make a constant series look like a rising one.
  return values.slice(-fifth).every((value) => value > earlier * 1.01);
}

function inconclusive(reason: string): Inconclusive {
  return { kind: "inconclusive", reason };
}
