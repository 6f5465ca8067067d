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
  runningCountdown,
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
 * The confidence level of the internal checks that validate an estimated mean latency, such as whether the mean stays
 * the same when the simulation is continued. It is independent of the confidence level that the user requests for the
 * reported interval.
 */
const LOOKAHEAD_CONFIDENCE = 0.99;
/**
 * An estimated mean latency is rejected if a longer run shows a different mean. A difference below this fraction of the
 * estimate is tolerated, even if it is statistically significant.
 */
const MIN_SHIFT = 0.01;
/**
 * The minimum number of latencies for detecting a trend. A shorter series may rise only because of one ordinary busy
 * period.
 */
const MIN_VALUES_FOR_TREND = 500;
/**
 * If a scenario has several client groups, all must start within this initial fraction of the run. Otherwise, the load
 * counts as changing, and the steady-state estimate is inconclusive.
 */
const MAX_START_FRACTION = 0.1;
/**
 * The threshold above which a closed-loop client's request times count as random instead of periodic.
 *
 * A client whose time between requests varies drifts away from an evenly spaced schedule. The drift is measured in
 * request intervals, and this is a threshold on its variance at the end of the run. For example, with one request per
 * second, 5 means that the client typically ends up √5 ≈ 2.2 s ahead of or behind schedule.
 *
 * The threshold is conservative. It is about 100 times the variance at which periodicity is already lost, 1 / (2π²), or
 * a drift of about a quarter of an interval.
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
    const countdown = runningCountdown(cluster, longer!.cluster, controllersInUse(run));
    if (countdown !== undefined) return inconclusive(`the system has not settled: ${countdown}`);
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

function controllersInUse({ scenario, cluster }: Run): ReadonlySet<string> {
  const controllers = cluster.nodes.filter(({ program }) => program.display.kind === "controller");
  const names = namesInUse(scenario.document);
  return new Set(controllers.map(({ spec }) => spec.group!).filter((name) => names.has(name)));
}

function describeMetastability({ cluster }: Run, feedback: readonly string[]): string | undefined {
  if (feedback.length === 0) return undefined;
  return `The interval describes only the regime observed during the first ${formatDuration(cluster.spec.untilUs)}. A burst of load can sustain itself through ${formatList(feedback)}, so the system may collapse later; \`lightcone rare-event\` estimates how soon.`;
}

/**
 * Checks the result of a stress run, in which all servers are paused several times to see whether the system recovers.
 * Afterward, the client group's latency should be back at `mean`, the steady-state estimate. Returns a description of
 * the problem if it is not, and undefined if it is.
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
 * Checks whether a client group's estimated mean latency still holds for later requests. The caller takes these
 * requests from a continuation of the run, or from the last quarter of a stress test (see `createStressRun`).
 *
 * @returns A description of the problem if the mean latency has changed, or if significantly more than 0.1% of the
 *   later requests failed or are still in flight. Otherwise undefined.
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
  // `currentMs` and `laterMs` may differ by up to `margin` from sampling error alone. `high - low` covers the error of
  // `currentMs`, with a safety factor of 2. The square root enlarges it to also cover the error of `laterMs`, for
  // example by √2 if both means are based on equally many requests.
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
  // Give no confidence interval if the scenario is deterministic, that is, if a run with another seed (`pilot`) has
  // exactly the same latencies. An interval assumes random errors. Also, the latency could still change at any later
  // time, for example when two timers with slightly different periods begin to fire together.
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
  // If one client group starts late or stops, the load on the system changes, so the other groups' latency has no
  // steady state. Skip this test if there is only one group, whose latency can be measured over the time that it is
  // active.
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
  const cycle = describeShortRun(scenario, cluster.spec.untilUs, false);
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
  for (const { type, node, process, timeUs } of valuesOf(cluster.history)) {
    const { group = "clients", users } = cluster.spec.nodes[node]!;
    const own = gaps.get(group);
    if (type !== "invoke" || own === undefined) continue;
    // Only their processes tell apart the clients that share a node.
    const client = users === undefined ? node : cluster.nodes.length + process;
    if (lastUs.has(client)) addValue(own, timeUs - lastUs.get(client)!);
    lastUs.set(client, timeUs);
  }
  return new Map(
    closed.flatMap(({ name = "clients", count: clients }) => {
      const { count, mean, squares } = gaps.get(name)!;
      // Test whether the clients stay close to an evenly spaced schedule for the whole run. `squares / clients`
      // is the variance of how far a client ends up ahead of or behind that schedule, in µs². `MIN_PHASE_VARIANCE` is
      // in squared request intervals, so `mean * mean` converts it to µs².
      const isRegular = count > 0 && squares / clients < MIN_PHASE_VARIANCE * mean * mean;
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
