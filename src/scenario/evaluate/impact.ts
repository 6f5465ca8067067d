/** Measures the harm that a run does to its users, in quantities that can be compared between runs. */
import { formatInstant, formatTime, groupDigits, pluralize, sum, valuesOf } from "../../base/index.ts";
import { MIN_REPORTED_BACKLOG, REQUEST_BIN_US } from "../../metrics/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { isPlanEmpty } from "../compile/plan.ts";
import { discardsOf, sampledSystems } from "../metrics/recovery/recovery-evidence.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { requiresHistory } from "../metrics/metric-request.ts";
import { createRun, singleRunRecording } from "../run/run.ts";
import type { RequestedMetric, Scenario } from "../scenario.ts";
import { systemsOf } from "../topology/systems.ts";
import { untriggeredSettings, type UntriggeredSetting } from "../warnings/untriggered-settings.ts";
import { evaluateRun, type RunReport } from "./evaluate-run.ts";
import {
  excessOf,
  faultStartsOf,
  measureRequests,
  MIN_BAD_FRACTION,
  MIN_OUTAGE,
  slowLimitsOf,
  type RequestImpact,
  type RequestYardstick,
} from "./request-impact.ts";
import { findSkippedEntries } from "./skipped-faults.ts";
import { reportedChecks } from "./summary.ts";

/** One kind of harm in one run. Less is better. */
export interface Harm {
  /** Identifies the harm across runs, such as `requests`, `check linearizable` or `backlog orders`. */
  readonly id: string;
  /** A count, a time in milliseconds, or 1 for a violated check. */
  readonly value: number;
  /** The value in words, such as "12 acknowledged updates lost". */
  readonly text: string;
  /** Whether the harm is large enough to make the run an incident. */
  readonly isSignificant: boolean;
  /** Whether it is a risk that users do not notice yet, such as a replica that is behind. */
  readonly isLatent?: true;
  /** Whether it concerns correctness: a violated check or lost writes. */
  readonly isUnsafe?: true;
  /** For a backlog, the time of its peak. */
  readonly atUs?: number;
  /** Whether it lasts until the end of the run. For a backlog, at least half of the peak remains. */
  readonly isOngoing?: boolean;
  /** For a count of bad requests, the traffic that it comes from. */
  readonly traffic?: Pick<RequestImpact, "started" | "good" | "downtimeUs" | "hasClosedLoop">;
  /** For one of `Impact.parts`, the `id` of the harm that it belongs to. */
  readonly partOf?: string;
  /** The time span of a part that is an outage or a phase. */
  readonly span?: Span & { readonly isTail?: true };
}

interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

/** What runs must have in common so that their harms can be compared. `measureImpact` derives it from the incident. */
export interface Yardstick extends RequestYardstick {
  /** For the harms that occur in several phases of the incident, those phases. A phase begins with a fault. */
  readonly phases: readonly (Span & { readonly id: string })[];
}

/** A harm that can also be measured in a time span. The result is undefined if the run does not determine it. */
interface DivisibleHarm extends Harm {
  readonly during?: (span: Span) => Harm | undefined;
  /** A second measure of the harm, which becomes one of `Impact.parts`. */
  readonly part?: Harm;
}

/** Computes a metric in a time span. */
type Measure = (metric: RequestedMetric, span: Span) => number | null;

export interface Impact {
  /** Omits the harms that the run does not determine. */
  readonly harms: readonly Harm[];
  /** What can vanish in the total of a harm: each outage of a client group, the failures, the wait in a backlog, and phases. */
  readonly parts: readonly Harm[];
  readonly requests: RequestImpact;
  /** The limit that stopped the run. The other fields then cover only a part of it. */
  readonly exceededLimit?: string;
}

/** The `id` of the harm that counts the failed, slow and stuck requests. */
export const BAD_REQUESTS = "requests";
/** The `id` of the part of that harm without the requests that succeed slowly. */
export const FAILED_REQUESTS = "failures";
/** The `id` of the harm that adds up long waits of closed-loop clients. They send nothing meanwhile, so few requests are bad. */
export const BLOCKED_CLIENTS = "blocked";
/** The `id` of the harm that counts the requests in a lasting rise in latency. They are not slow enough to be bad. */
export const DELAYED_REQUESTS = "delayed";

/** A rise in latency is significant from this number of requests. */
const MIN_DELAYED = 20;
/** The failures are tested apart from the slow requests if they are this fraction of both. */
const MIN_FAILED_SHARE = 0.1;
/** A run with more faults is divided only at some of them. */
const MAX_PHASES = 12;
/** A backlog is significant from one second of work, or if it has this many messages and the oldest has this age. */
const MIN_STALLED = { messages: 5, ageUs: 5_000_000 };

const LOST = "lost";
const DISCARDED = "discarded";
const TRUNCATED = "messages-truncated";

/** Anomalies. Some systems permit all but `DAMAGE`, so those count only if the scenario lists them in `metrics`. */
const ANOMALIES: ReadonlyMap<string, readonly [singular: string, plural: string]> = new Map([
  ["stale-reads", ["stale read", "stale reads"]],
  ["resurrected-keys", ["deleted key resurrected", "deleted keys resurrected"]],
  [
    TRUNCATED,
    [
      "acknowledged or committed message removed from the log",
      "acknowledged or committed messages removed from the log",
    ],
  ],
  ["updates-duplicated", ["update applied twice", "updates applied twice"]],
  ["cache-duplicate-fetches", ["duplicate fetch by a cache", "duplicate fetches by caches"]],
  ["updates-reordered", ["update applied out of order", "updates applied out of order"]],
]);

const DAMAGE = [TRUNCATED, "updates-duplicated"];

/** Waits that stand in for slow requests in a scenario that has faults but no clients, if it lists them in `metrics`. */
const WAITS: ReadonlyMap<string, string> = new Map([
  ["leaderless", "without a leader"],
  ["in-doubt max", "in doubt"],
]);
const SPLIT_BRAIN = "split-brain";
const MIN_WAIT_MS = 1_000;

export interface MeasuredRun {
  readonly impact: Impact;
  readonly yardstick: Yardstick;
  readonly fingerprint: string;
  /** The settings that never came into play. */
  readonly untriggered: readonly UntriggeredSetting[];
  /** The indexes of the entries of `faults` that had no effect. */
  readonly skippedEntries: readonly number[];
}

/**
 * Runs a scenario and measures its impact. Claims are not evaluated.
 *
 * @param yardstick - Runs that are compared must use the same one. Default: derived from this run.
 */
export function measureImpact(scenario: Scenario, seed: string, yardstick?: Yardstick): MeasuredRun {
  const countsWaits = scenario.clients.length === 0 && !isPlanEmpty(scenario);
  const metrics = scenario.metrics.filter(
    ({ name }) => ANOMALIES.has(name) || name === SPLIT_BRAIN || (countsWaits && WAITS.has(name)),
  );
  const run = createRun(
    { ...scenario, claims: [], metrics },
    { ...singleRunRecording(scenario), recordsCalls: false, seed },
  );
  while (run.advance() === "running");
  const { cluster, exceededLimit } = run;
  const measured = { ...scenario, claims: [], metrics: [...metrics, ...unlistedMetrics(scenario, cluster)] };
  const report = evaluateRun(measured, cluster, {
    countsDiscarded: true,
    isInteractive: true,
    omitsRecovery: true,
  });
  const endUs = report.done ? scenario.untilUs : cluster.nowUs;
  const slowLimits = yardstick?.slowLimits ?? slowLimitsOf(cluster);
  const requests = measureRequests(cluster, yardstick ?? { slowLimits }, endUs);
  const measure: Measure = (metric, { fromUs, toUs }) => {
    const windowed = { ...measured, checks: [], metrics: [{ ...metric, fromUs, toUs }] };
    return evaluateRun(windowed, cluster, { omitsRecovery: true }).metrics[0]![1];
  };
  const losses = lossesOf(report, cluster, endUs, measure);
  const isAllRead = losses.some(({ id, value }) => id === DISCARDED && value === 0);
  const harms: DivisibleHarm[] = [
    ...violationsOf(report),
    ...losses,
    ...requestHarmsOf(requests),
    latencyHarmOf(requests),
    ...backlogsOf(cluster),
    ...metricHarmsOf(report, measured, isAllRead, measure),
  ];
  const phases = yardstick?.phases ?? findPhases(harms, cluster, endUs);
  return {
    impact: {
      harms: harms.map(toPlainHarm),
      parts: [
        ...requestPartsOf(requests, endUs),
        ...harms.flatMap(({ part }) => part ?? []),
        ...phasePartsOf(harms, phases, endUs),
      ],
      requests,
      ...(exceededLimit !== undefined && { exceededLimit }),
    },
    yardstick: {
      slowLimits,
      scopes: requests.scoped.map(({ scope }) => scope),
      patienceUs: requests.overdue.patienceUs,
      phases,
    },
    fingerprint: cluster.fingerprint(),
    untriggered: report.done ? untriggeredSettings(scenario, cluster, []) : [],
    skippedEntries: findSkippedEntries(scenario, seed, cluster),
  };
}

function toPlainHarm(harm: DivisibleHarm): Harm {
  const { during: _, part: __, ...plain } = harm;
  return plain;
}

/** Divides the run where faults begin, and returns the phases of each significant harm that occurs in several. */
function findPhases(harms: readonly DivisibleHarm[], cluster: Cluster, endUs: number): Yardstick["phases"] {
  const all = faultStartsOf(cluster, endUs);
  const startsUs = [0, ...all.filter((_, index) => index % Math.ceil(all.length / MAX_PHASES) === 0)];
  const spans = startsUs.map((fromUs, index) => ({ fromUs, toUs: startsUs[index + 1] ?? endUs }));
  return harms.flatMap(({ id, value, isSignificant, atUs, during }) => {
    if (!isSignificant || during === undefined || spans.length < 2) return [];
    const parts = spans.map(during);
    // Some metrics, such as a maximum, do not divide into parts that add up.
    const total = sum(parts.map((part) => part?.value ?? 0));
    if (atUs === undefined && Math.abs(total - value) > value / 100) return [];
    // The highest backlog belongs to the incident, even if only a lower one is significant for its age.
    const own = spans.filter(
      (_, index) => parts[index]?.isSignificant === true || parts[index]?.value === value,
    );
    return own.length < 2 ? [] : own.map((span) => ({ ...span, id }));
  });
}

function phasePartsOf(harms: readonly DivisibleHarm[], phases: Yardstick["phases"], endUs: number): Harm[] {
  return phases.flatMap(({ id, ...span }, index) => {
    const part = harms.find((harm) => harm.id === id)?.during?.(span);
    if (part === undefined) return [];
    const isSignificant = part.atUs === undefined ? part.isSignificant : part.value >= MIN_STALLED.messages;
    return {
      ...part,
      id: `${id} ${index}`,
      partOf: id,
      span,
      isSignificant,
      text: part.text + (id === LOST ? ", of those sent" : "") + describeSpan(span, endUs),
    };
  });
}

/** Returns the harm that `describe` makes of a value, and can measure it in a time span if there is a metric for that. */
function divisible(
  value: number,
  describe: (value: number) => Harm,
  metric: RequestedMetric | undefined,
  measure: Measure,
): DivisibleHarm {
  if (
    metric === undefined ||
    metric.fromUs !== undefined ||
    metric.toUs !== undefined ||
    !knownMetric(metric.name)!.hasWindow
  )
    return describe(value);
  const during = (span: Span): Harm | undefined => {
    const part = value === 0 ? 0 : measure(metric, span);
    return part === null ? undefined : describe(part);
  };
  return { ...describe(value), during };
}

/**
 * Returns the metrics of the harms that count although the scenario does not list them. A split brain counts in the
 * systems that have a primary. A deposed leader of a consensus protocol may keep its role, but can commit nothing.
 */
function unlistedMetrics({ document, metrics }: Scenario, { nodes, notes }: Cluster): RequestedMetric[] {
  const primaries = new Set(
    valuesOf(notes).flatMap(({ kind, text, node }) =>
      kind === "role" && text === "primary" ? nodes[node]!.name : [],
    ),
  );
  const isListed = (name: string, replicas?: readonly string[]): boolean =>
    metrics.some(
      (one) =>
        one.name === name &&
        one.fromUs === undefined &&
        one.toUs === undefined &&
        (one.of === undefined || replicas?.every((replica) => one.of!.includes(replica)) !== false),
    );
  const splitBrains = systemsOf(document)
    .filter(({ replicas }) => replicas.some((one) => primaries.has(one)) && !isListed(SPLIT_BRAIN, replicas))
    .map(({ name, replicas }) => ({
      name: SPLIT_BRAIN,
      of: replicas,
      text: name === undefined ? SPLIT_BRAIN : `${SPLIT_BRAIN} of ${name}`,
    }));
  const damage = DAMAGE.filter((name) => !isListed(name))
    .map(metricOf)
    .filter((one) => document.run.record !== "metrics" || !requiresHistory(one));
  return [...splitBrains, ...damage];
}

function countOf(id: string, value: number, singular: string, plural: string): Harm {
  return { id, value, text: pluralize(value, singular, plural), isSignificant: value > 0 };
}

function violationsOf({ checks }: RunReport): Harm[] {
  return reportedChecks(checks).flatMap(({ name, verdict }) => {
    if (verdict !== "valid" && verdict !== "invalid") return [];
    const isSignificant = verdict === "invalid";
    const text = `the check "${name}" ${isSignificant ? "fails" : "passes"}`;
    return { id: `check ${name}`, value: Number(isSignificant), text, isSignificant, isUnsafe: true };
  });
}

function lossesOf(
  { loss, disputed = 0 }: RunReport,
  cluster: Cluster,
  untilUs: number,
  measure: Measure,
): DivisibleHarm[] {
  const discards = discardsOf({ cluster, fromUs: 0, untilUs, notes: [], operations: [] });
  const [discarded, unflushed] = (["discarded", "unflushed"] as const).map((key) =>
    sum(discards.map((one) => one[key])),
  );
  const isDisputed = disputed > (loss?.value ?? 0) && loss?.isAmount !== true;
  const value = isDisputed ? disputed : loss?.value;
  const state = isDisputed
    ? `at risk, because the latest leader lacks ${value === 1 ? "it" : "them"}`
    : "lost";
  const nouns = loss?.isAmount
    ? ["unit of acknowledged updates", "units of acknowledged updates"]
    : ["acknowledged update", "acknowledged updates"];
  const describeLost = (count: number): Harm => ({
    ...countOf(LOST, count, `${nouns[0]!} ${state}`, `${nouns[1]!} ${state}`),
    isUnsafe: true,
  });
  const describeDiscarded = (count: number): Harm =>
    countOf(DISCARDED, count, "message lost or dead-lettered", "messages lost or dead-lettered");
  const lost = isDisputed || loss?.isAmount === true ? undefined : metricOf("discarded-writes");
  return [
    ...(value === undefined ? [] : [divisible(value, describeLost, lost, measure)]),
    { ...countOf("unflushed", unflushed!, "unflushed write lost", "unflushed writes lost"), isUnsafe: true },
    { ...describeDiscarded(discarded!), during: (span) => describeDiscarded(countDiscarded(cluster, span)) },
  ];
}

function countDiscarded(cluster: Cluster, { fromUs, toUs }: Span): number {
  const taken = valuesOf(cluster.samples.taken);
  // A crash loses messages at the instant at which its phase begins.
  const first = taken.findLastIndex(({ timeUs }) => timeUs < fromUs);
  const last =
    toUs >= taken.at(-1)!.timeUs ? taken.length - 1 : taken.findLastIndex(({ timeUs }) => timeUs < toUs);
  return sum(
    sampledSystems(cluster).flatMap(({ droppedByOutcome }) =>
      Array.from(droppedByOutcome?.values() ?? [], (counts) => (counts[last] ?? 0) - (counts[first] ?? 0)),
    ),
  );
}

function metricOf(name: string): RequestedMetric {
  return { name, text: name };
}

function requestHarmsOf(requests: RequestImpact): Harm[] {
  const { started, good, failed, slow, stuck, degraded, downtimeUs, hasClosedLoop, period, blocked, groups } =
    requests;
  const bad = failed + slow + stuck;
  const hasOutage =
    period !== undefined &&
    period.bad >= Math.max(MIN_OUTAGE.requests, MIN_OUTAGE.fraction * period.requests);
  const kind = failed > 0 === slow + stuck > 0 ? "failed or slow" : failed > 0 ? "failed" : "slow";
  return [
    {
      ...countOf(BAD_REQUESTS, bad, `${kind} request`, `${kind} requests`),
      traffic: { started, good, downtimeUs, hasClosedLoop },
      // Each group has its own allowance, so that the SLO of a nearly idle one does not apply to the others.
      isSignificant:
        hasOutage ||
        sum(groups.map(excessOf)) > 0 ||
        groups.some((one) => one.hasHiddenOutage || (excessOf(one) > 0 && one.bad >= MIN_OUTAGE.requests)),
    },
    {
      ...countOf("degraded", degraded, "degraded response", "degraded responses"),
      isSignificant: degraded > MIN_BAD_FRACTION * started,
    },
    {
      id: BLOCKED_CLIENTS,
      value: blocked.us / 1_000,
      text:
        blocked.us === 0 ? "no blocked clients" : `clients blocked for ${formatTime(blocked.us)} in total`,
      isSignificant: blocked.share >= MIN_OUTAGE.fraction,
    },
  ];
}

function requestPartsOf(requests: RequestImpact, endUs: number): Harm[] {
  const { scoped, groups, overdue, slow, stuck, hasClosedLoop } = requests;
  const outages = scoped.map(({ scope, bad, downtimeUs }, index): Harm => {
    const {
      started = 0,
      good = 0,
      isClosedLoop = false,
    } = groups.find(({ name }) => name === scope.group) ?? {};
    const owner = groups.length === 1 && started > 0 ? "" : ` of "${scope.group}"`;
    return {
      id: `${BAD_REQUESTS} ${index}`,
      partOf: BAD_REQUESTS,
      span: scope,
      value: bad,
      text: pluralize(bad, "failed or slow request") + owner + describeSpan(scope, endUs),
      isSignificant: bad >= (isClosedLoop ? 1 : MIN_OUTAGE.requests),
      traffic: { started, good, downtimeUs, hasClosedLoop: isClosedLoop },
    };
  });
  const { started, good, downtimeUs } = requests;
  const count = requests.failed + overdue.succeeded + overdue.waiting;
  const bad = requests.failed + slow + stuck;
  const failures: Harm = {
    id: FAILED_REQUESTS,
    partOf: BAD_REQUESTS,
    value: count,
    text: pluralize(count, count > requests.failed ? "failed or very slow request" : "failed request"),
    isSignificant: count >= Math.max(MIN_OUTAGE.requests, MIN_FAILED_SHARE * bad),
    traffic: {
      started,
      good: good + slow - overdue.succeeded,
      downtimeUs: (downtimeUs * count) / Math.max(1, bad),
      hasClosedLoop,
    },
  };
  return [...outages, failures];
}

function describeSpan({ fromUs, toUs }: Span, endUs: number): string {
  if (fromUs === 0 && toUs >= endUs) return "";
  return ` between ${formatInstant(fromUs)} and ${toUs >= endUs ? "the end" : formatInstant(toUs)}`;
}

function latencyHarmOf({ rises }: RequestImpact): DivisibleHarm {
  const describe = (some: typeof rises): Harm => {
    const value = sum(some.map(({ delayed }) => delayed));
    const own = some.filter(({ isEdge }) => !isEdge);
    const main = own[0] ?? some[0];
    if (main === undefined || value < MIN_DELAYED)
      return { id: DELAYED_REQUESTS, value, text: "no lasting rise in latency", isSignificant: false };
    const change = `${main.group === "" ? "" : `of "${main.group}" `}up from about ${formatTime(main.typicalUs)} to ${formatTime(main.meanUs)}`;
    return {
      id: DELAYED_REQUESTS,
      value,
      text: `${groupDigits(value)} delayed requests (latency ${change})`,
      isSignificant: sum(own.map(({ delayed }) => delayed)) >= MIN_DELAYED,
      isOngoing: some.some((one) => one.isOngoing),
    };
  };
  // The bin of the first delayed request can begin before its cause.
  const startOf = ({ fromUs }: Span): number => fromUs + REQUEST_BIN_US;
  return {
    ...describe(rises),
    during: ({ fromUs, toUs }) =>
      describe(rises.filter((one) => startOf(one) >= fromUs && startOf(one) < toUs)),
  };
}

type SampledSystem = ReturnType<typeof sampledSystems>[number];

/** Measures the peak of a backlog among some of the samples, which are taken at `timesUs`. */
function backlogHarmOf(
  { name, backlog, lag, completed }: SampledSystem,
  timesUs: readonly number[],
  rows: readonly number[],
): Harm {
  const peak = rows.reduce((best, row) => (backlog[row]! > backlog[best]! ? row : best), rows[0] ?? -1);
  const value = Math.round(backlog[peak] ?? 0);
  const perSecond = (completed.at(-1)! * 1e6) / Math.max(1, timesUs.at(-1)!);
  const isStalled = rows.some(
    (row) => backlog[row]! >= MIN_STALLED.messages && lag[row]! >= MIN_STALLED.ageUs,
  );
  return {
    id: `backlog ${name}`,
    value,
    text: `${value === 0 ? "no backlog" : `a backlog of up to ${groupDigits(value)}`} at "${name}"`,
    isSignificant: isStalled || value >= Math.max(MIN_REPORTED_BACKLOG, perSecond),
    atUs: timesUs[peak] ?? 0,
  };
}

/** Covers the systems that hold acknowledged work. A backlog elsewhere shows as slow or failed requests. */
function backlogsOf(cluster: Cluster): DivisibleHarm[] {
  const timesUs = valuesOf(cluster.samples.taken).map(({ timeUs }) => timeUs);
  const rows = Array.from(timesUs.keys());
  const systems = sampledSystems(cluster);
  const queues = systems
    .filter(({ isAsync, holdsAcknowledged }) => isAsync || holdsAcknowledged)
    .map((queue): DivisibleHarm => {
      const harm = backlogHarmOf(queue, timesUs, rows);
      const during = ({ fromUs, toUs }: Span): Harm => {
        const within = rows.filter((row) => timesUs[row]! >= fromUs && timesUs[row]! <= toUs);
        // What remains of an earlier backlog does not count until it grows again.
        const first = within.findIndex((row) => queue.backlog[row + 1]! > queue.backlog[row]!);
        return backlogHarmOf(queue, timesUs, first < 0 ? [] : within.slice(first));
      };
      // The peak does not show how fast a backlog drains, or that a second consumer group fell behind before it.
      const waitUs = sum(
        queue.backlog.map((length, row) => length * (timesUs[row]! - (timesUs[row - 1] ?? 0))),
      );
      const part = {
        id: `${harm.id} wait`,
        partOf: harm.id,
        value: Math.round(waitUs / 1e6),
        text: `a total wait of ${groupDigits(Math.round(waitUs / 1e6))} message-seconds at "${queue.name}"`,
        isSignificant: harm.isSignificant,
      };
      return { ...harm, isOngoing: 2 * queue.backlog.at(-1)! >= harm.value, during, part };
    });
  // A replica that catches up again does no harm by itself, so only the end of the run counts.
  const stores = systems
    .filter(({ isReplicated, splitBrain }) => isReplicated === true && splitBrain === undefined)
    .map(({ name, backlog, completed }): Harm => {
      // From this sample on, there are more updates than the slowest replica has applied by the end. Earlier ones can be discarded.
      const row = backlog.findLastIndex((missing, at) => completed[at]! + missing <= completed.at(-1)!) + 1;
      const lagUs = row === backlog.length || backlog.at(-1) === 0 ? 0 : timesUs.at(-1)! - timesUs[row]!;
      const isSignificant = backlog.at(-1)! >= MIN_STALLED.messages && lagUs >= MIN_STALLED.ageUs;
      const store = name === "" ? "" : ` of "${name}"`;
      return {
        id: `replication ${name}`,
        value: lagUs / 1_000,
        text:
          lagUs === 0
            ? `no replica${store} behind`
            : `a replica${store} ${formatTime(lagUs)} behind at the end`,
        isSignificant,
        isLatent: true,
        isOngoing: isSignificant,
      };
    });
  return [...queues, ...stores];
}

/** @param isAllRead - Whether no message is lost. A truncated one is lost unless its stream has consumers that read it. */
function metricHarmsOf(
  { metrics }: RunReport,
  scenario: Scenario,
  isAllRead: boolean,
  measure: Measure,
): DivisibleHarm[] {
  return scenario.metrics.flatMap((metric, index) => {
    const { name, text: id } = metric;
    const part = id.slice(name.length);
    const nouns = ANOMALIES.get(name);
    const describe = (value: number): Harm => {
      const clause =
        name === TRUNCATED && value > 0 && isAllRead ? ", which the consumers had already read" : "";
      if (nouns !== undefined) return countOf(id, value, nouns[0] + part + clause, nouns[1] + part + clause);
      const time = formatTime(1_000 * value);
      const splitBrain = value === 0 ? `no split brain${part}` : `a split brain${part} for ${time}`;
      const text = name === SPLIT_BRAIN ? splitBrain : `${time} ${WAITS.get(name)!}${part}`;
      return { id, value, text, isSignificant: value >= MIN_WAIT_MS };
    };
    const [, total] = metrics[index]!;
    return total === null ? [] : divisible(total, describe, metric, measure);
  });
}
