/** Infers the steps of an endpoint: its calls, their order and parallelism, and its own work between them. */
import {
  addToGroup,
  formatPercent,
  groupDigits,
  mean,
  percentile,
  pluralize,
  pow,
  reachable,
  standardDeviation,
  sum,
} from "../../base/index.ts";
import { peakOverlap, Z } from "./concurrency-limit.ts";
import { fitDistribution, formatMeasured } from "./distribution.ts";
import {
  endsAtTimeout,
  lastAttemptOf,
  MIN_SURPRISE,
  sortedOf,
  surpriseOf,
  serverTimeoutOf,
} from "./policies.ts";
import { leadEndOf } from "./queueing.ts";
import { MIN_OUTLIVING, MIN_OUTLIVING_SHARE, outlivesCaller } from "./refine-calls.ts";
import { callsOf, type Endpoint, type Request, type Service } from "./requests.ts";

/** A step in the scenario format. */
export type Step = string | Readonly<Record<string, unknown>>;

export interface Target {
  readonly call: string;
  readonly pool?: string;
  readonly policy?: unknown;
}

export interface StepContext {
  readonly toleranceUs: number;
  /** The fraction of requests from which a call can be absent only because its spans were lost. */
  readonly loss: number;
  /** The calls that waited for an unknown time before they started. */
  readonly delayed: ReadonlySet<Request>;
  /** The modifier of the work before a request's first call, if that work holds a lock or a pool. */
  readonly held: Readonly<Record<string, string>> | undefined;
  /** The pool that a request holds from its first to its last call to some services, by the service. */
  readonly transactions: ReadonlyMap<Service, string>;
  /** Returns the number of requests that a traced one stands for. */
  readonly weightOf: (request: Request) => number;
  /** Returns the `call` of a step, and its `pool` and its own `policy` if it has them. */
  readonly targetOf: (call: Request) => Target;
}

/** The calls to one target that are in the same place in an endpoint. */
interface Group {
  readonly example: Request;
  /** For each request that has the group, the number of its calls and the most that were in flight together. */
  readonly counts: number[];
  readonly peaks: number[];
  /** The requests in which one of its calls failed. */
  readonly failedIn: Request[];
  /** The work between consecutive calls. */
  readonly gapsUs: number[];
  /** For each other group, the number of requests in which its end was the last one before this group's start. */
  readonly follows: Map<Group, number>;
  /** For each other group, how many requests have both, how many have this one first, and in how many they overlap. */
  readonly pairs: Map<Group, { both: number; first: number; overlapping: number }>;
}

/** A part of a sequence: a group, or branches that run in parallel. */
interface Stage {
  readonly groups: readonly Group[];
  readonly branches: readonly (readonly Stage[])[];
  /** For each request that has the stage, the work before it. */
  readonly leadsUs: number[];
  /** The number of requests that have the stage. */
  count: number;
}

type Calls = ReadonlyMap<Group, readonly Request[]>;

/** The most requests of an endpoint from which its structure is inferred. */
const MAX_SAMPLES = 10_000;
/** A target that is called in more places of a request than this is called in a loop. */
const MAX_PLACES = 3;
/** The fraction of requests in which two calls must overlap to count as parallel. */
const MIN_OVERLAP = 0.15;
/** Work below this fraction of an endpoint's time gets no step of its own. */
const MIN_WORK = 0.02;

/** The fraction of an endpoint's requests that can lack a parent without changing the probability of calls to it. */
const MAX_ORPHANS = 0.02;

/** Fewer requests do not show that a call depends on another. */
const MIN_FALLBACKS = 5;

const DEPENDENT = "calls that depend on each other are drawn independently";
/** The minimum number of requests for estimating how much the number of calls varies. */
const MIN_CHOICES = 100;

const QUORUM =
  "requests succeed before all of their calls have ended, as with a quorum, hedging or background calls, and wait for them only in the scenario";

/** The time at which the caller continues. It does not wait for an asynchronous call. */
const doneAt = (call: Request): number =>
  call.topic === undefined
    ? Math.min(lastAttemptOf(call).receivedUs, Math.max(call.sentUs, call.caller!.endUs))
    : call.sentUs;
const beginOf = ({ startUs, queuedUs }: Request): number => startUs + queuedUs;
const workOf = (request: Request): number => Math.max(0, request.endUs - beginOf(request));
const hasFailedCall = ({ calls }: Request): boolean =>
  calls.some((call) => call.topic === undefined && lastAttemptOf(call).outcome !== "ok");
/** Returns whether a request makes another call between a failed attempt and its retry. */
const repeatsOtherCalls = ({ calls }: Request): boolean =>
  calls.some(
    ({ retry, receivedUs }) =>
      retry !== undefined &&
      calls.some((other) => other.sentUs >= receivedUs && other.receivedUs <= retry.sentUs),
  );
const toProbability = (fraction: number): string =>
  formatPercent(Number(fraction.toPrecision(fraction > 0.9 ? 3 : 2)), 6);

export interface InferredSteps {
  readonly steps: Step[];
  /** A phrase on the requests that they were measured from. */
  readonly evidence: string;
  /** Phrases on what the steps do not reproduce. */
  readonly caveats: readonly string[];
}

export function inferSteps(endpoint: Endpoint, context: StepContext): InferredSteps {
  const orElse = (some: Request[], all: Request[]): Request[] => (some.length > 0 ? some : all);
  const without = (all: Request[], isLeftOut: (request: Request) => boolean): Request[] =>
    all.some(isLeftOut)
      ? orElse(
          all.filter((one) => !isLeftOut(one)),
          all,
        )
      : all;
  const requests = without(endpoint.requests, ({ isShed }) => isShed);
  const timed = without(
    without(requests, ({ source }) => source === "lost"),
    ({ isMistimed }) => isMistimed,
  );
  const calm = orElse(
    timed.filter(({ outage }) => outage === undefined),
    timed,
  );
  const finished = orElse(
    calm.filter((one) => !endsAtTimeout(one)),
    calm,
  );
  const censored = calm.filter((one) => endsAtTimeout(one));
  const caveats = censored.length > MAX_CENSORED * calm.length ? [CENSORED] : [];
  if (finished.length < MIN_FALLBACKS && requests.length > 10 * finished.length)
    caveats.push("too few of its requests ended outside outages");
  const timeoutUs = serverTimeoutOf(endpoint.requests);
  if (timeoutUs !== undefined)
    caveats.push(
      `it fails after ${formatMeasured(timeoutUs)}, as with a server-side timeout; the scenario's errors do not rise with the load, so the recovery threshold can be far too high unless you give its callers that timeout`,
    );
  const ended = requests.filter(
    (one) => (one.outage === undefined || calm === timed) && one.outcome !== "timeout",
  );
  const outcomes: Outcomes = {
    succeeded: ended.filter(({ hasFailed }) => !hasFailed),
    failed: ended.filter((one) => one.hasFailed && !hasFailedCall(one)),
    aborted: ended.filter((one) => one.hasFailed && hasFailedCall(one)),
  };
  if (endpoint.requests.every(({ calls }) => calls.length === 0)) {
    const rate = sum(outcomes.failed.map(context.weightOf)) / sum(ended.map(context.weightOf));
    const errorRate = rate > 0 ? toProbability(rate) : undefined;
    const steps = leafSteps(finished, finished === calm ? [] : censored.map(workOf), errorRate);
    return {
      steps: steps.with(steps.length - 1, { ...steps.at(-1)!, ...context.held }),
      evidence: pluralize(finished.length, "request"),
      caveats,
    };
  }
  const complete = orElse(
    finished.filter(({ hasFailed }) => !hasFailed),
    finished,
  );
  const stride = Math.ceil(complete.length / MAX_SAMPLES);
  const samples = complete.filter((_, at) => at % stride === 0);
  const builder = new StepBuilder(samples, endpoint.requests, outcomes, context);
  const steps = builder.build();
  if (context.held !== undefined) {
    const heldUs = samples.map((request) => Math.max(0, leadEndOf(request) - beginOf(request)));
    steps.unshift({ serviceTime: fitDistribution(heldUs), ...context.held });
  }
  const evidence = `${stride > 1 ? `${groupDigits(samples.length)} of ` : ""}${pluralize(complete.length, "request")}`;
  return { steps, evidence, caveats: [...caveats, ...builder.caveats] };
}

/** If callers abandon a larger fraction of the requests, the longest service times are a guess. */
const MAX_CENSORED = 0.05;
const MIN_QUEUED = 100;
const CENSORED = "timeouts hide the longest service times";

function leafSteps(
  finished: readonly Request[],
  censoredUs: readonly number[],
  errorRate: string | undefined,
): Exclude<Step, string>[] {
  const [good, bad] = [false, true].map((hasFailed) =>
    finished.filter((one) => one.hasFailed === hasFailed).map(workOf),
  ) as [number[], number[]];
  // A quick failure is taken not to have queued. If others did, its time includes an unknown wait.
  const queued = finished.filter(({ hasFailed, queuedUs }) => hasFailed && queuedUs > 0).map(workOf);
  const difference = Math.abs(mean(good) - mean(bad));
  const error = Math.sqrt(sum([good, bad].map((times) => pow(standardDeviation(times), 2) / times.length)));
  if (good.length >= 5 && bad.length >= 5 && difference > 0.25 * mean(good) && difference > 4 * error)
    return [
      {
        probability: errorRate,
        serviceTime: fitDistribution(queued.length >= MIN_QUEUED ? queued : bad),
        errorRate: "100%",
      },
      { serviceTime: fitDistribution(good, censoredUs) },
    ];
  return [
    {
      serviceTime: fitDistribution([...good, ...bad], censoredUs),
      ...(errorRate !== undefined && { errorRate }),
    },
  ];
}

/** The requests of an endpoint that ended in normal operation. */
interface Outcomes {
  readonly succeeded: readonly Request[];
  /** Those that failed although their calls succeeded. */
  readonly failed: readonly Request[];
  /** Those that failed after a call had failed. */
  readonly aborted: readonly Request[];
}

/** Up to this ratio of failures to successes, the step that fails has a negligible effect on the load. */
const MAX_AMBIGUOUS = 0.05;
/** A smaller fraction of an endpoint's failures gets no step of its own. */
const MIN_FAILURE_SHARE = 0.1;

class StepBuilder {
  readonly caveats = new Set<string>();
  readonly #samples: readonly Request[];
  readonly #all: readonly Request[];
  readonly #context: StepContext;
  readonly #minWorkUs: number;
  /** The mean work per request that has no step of its own. */
  #leftoverUs = 0;
  /** The stage that runs only if the one before it has failed, by that one. */
  readonly #fallbacks = new Map<Stage, Stage>();

  readonly #outcomes: Outcomes;
  /** The requests that a call of each group has failed. */
  #aborted = new Map<Group | undefined, Request[]>();
  /** The calls to targets that no sample calls, such as compensations, by their target. */
  #unsampled = new Map<Endpoint, Request[]>();
  /** The calls that a fallback accounts for. */
  readonly #placed = new Set<Request>();

  constructor(
    samples: readonly Request[],
    all: readonly Request[],
    outcomes: Outcomes,
    context: StepContext,
  ) {
    this.#outcomes = outcomes;
    this.#samples = samples;
    this.#all = all;
    this.#context = context;
    this.#minWorkUs = MIN_WORK * mean(samples.map(workOf));
  }

  build(): Step[] {
    const grouped = this.#groupCalls();
    for (const calls of grouped) this.#compare(calls);
    const groups = [...new Set(grouped.flatMap((calls) => [...calls.keys()]))];
    const stages = sequenceOf(groups, this.caveats);
    const sampled = new Set(groups.map(({ example }) => example.endpoint));
    this.#unsampled = Map.groupBy(
      callsOf(this.#all).filter(({ endpoint }) => !sampled.has(endpoint)),
      ({ endpoint }) => endpoint,
    );
    const tailsUs = this.#samples.map((request, at) => {
      this.#measureLoops(request, grouped[at]!);
      const fromUs = this.#context.held === undefined ? beginOf(request) : leadEndOf(request);
      return Math.max(0, request.endUs - this.#measure(stages, grouped[at]!, fromUs));
    });
    this.#findDependencies(groups, stages, grouped);
    const groupsByTarget = Map.groupBy(groups, ({ example }) => example.endpoint);
    // Of several failed calls, the cause is the one whose failures successful requests have least often.
    const toleranceOf = ({ failedIn, counts }: Group): number => failedIn.length / counts.length;
    this.#aborted = Map.groupBy(this.#outcomes.aborted, ({ calls }) =>
      calls
        .filter((call) => lastAttemptOf(call).outcome !== "ok")
        .flatMap(({ endpoint }) => groupsByTarget.get(endpoint) ?? [])
        .toSorted((a, b) => toleranceOf(a) - toleranceOf(b))
        .at(0),
    );
    const early = this.#samples.filter(({ calls }) =>
      calls.some((call) => outlivesCaller(call, this.#context.toleranceUs)),
    );
    if (early.length >= Math.max(MIN_OUTLIVING, MIN_OUTLIVING_SHARE * this.#samples.length))
      this.caveats.add(QUORUM);
    const retried = this.#samples.filter(({ calls }) => calls.some(({ retry }) => retry !== undefined));
    if (2 * retried.filter(repeatsOtherCalls).length > retried.length)
      this.caveats.add("a retry repeats several calls, and the scenario retries only the one that failed");
    if (this.#hasAmbiguousFailures(groups, groupsByTarget.size))
      this.caveats.add("it calls one endpoint in several places, so the place of its failures is uncertain");
    if (this.#hasOverlappingWork())
      this.caveats.add("some of its work overlaps a call, so a faster call gains too much in the scenario");
    const errors = this.#errorStepsOf(stages);
    const stepsOf = (): Step[] => {
      const sequence = this.#sequenceOf(stages, errors);
      return [...this.#unplacedSteps(), ...sequence, ...this.#work(tailsUs, 1, true), ...errors.at(-1)!];
    };
    const steps = stepsOf();
    const leftoverUs = this.#leftoverUs;
    if (leftoverUs < 1 && steps.length > 0) return steps;
    const isShown = (workUs: readonly number[]): boolean => mean(workUs) > this.#minWorkUs;
    const host = [
      ...stages.filter(({ count }) => count === this.#samples.length).map(({ leadsUs }) => leadsUs),
      tailsUs,
    ].find(isShown);
    if (host === undefined) return [{ serviceTime: fitDistribution([leftoverUs]) }, ...steps];
    for (const at of host.keys()) host[at]! += leftoverUs;
    return stepsOf();
  }

  /** Returns whether many requests fail, and the targets of their calls do not show how far they got. */
  #hasAmbiguousFailures(groups: readonly Group[], targets: number): boolean {
    const { succeeded, failed, aborted } = this.#outcomes;
    const isMany = ({ length }: readonly Request[]): boolean => length > MAX_AMBIGUOUS * succeeded.length;
    const callsAgain = ({ calls }: Request): boolean =>
      calls.some(
        (call, at) =>
          lastAttemptOf(call).outcome !== "ok" &&
          calls
            .slice(at + 1)
            .some(({ endpoint, sentUs }) => endpoint === call.endpoint && sentUs >= doneAt(call)),
      );
    const isIrregular =
      targets < groups.length || groups.some(({ counts }) => standardDeviation(counts) > 0.15 * mean(counts));
    return (isIrregular && isMany([...failed, ...aborted])) || isMany(aborted.filter(callsAgain));
  }

  /** Returns the steps that fail requests before each stage, and after the last one. */
  #errorStepsOf(stages: readonly Stage[]): Step[][] {
    const { succeeded, failed } = this.#outcomes;
    const weightOf = (requests: readonly Request[]): number => sum(requests.map(this.#context.weightOf));
    const [succeededWeight, failedWeight] = [weightOf(succeeded), weightOf(failed)];
    const abortedWeights = stages.map(({ groups }) => weightOf(this.#abortedAt(groups)));
    // The fraction of the failures that occur after the stages so far.
    let left = 1;
    const failBefore = (at: number, later: number): Step[] => {
      const arriving = succeededWeight + left * failedWeight + sum(abortedWeights.slice(at));
      const errorRate = ((left - later) * failedWeight) / arriving;
      left = later;
      return errorRate > 0 ? [{ errorRate: toProbability(errorRate) }] : [];
    };
    const seen = new Set<Endpoint>();
    const before = stages.map(({ groups, count }, at) => {
      const targets = new Set(groups.map(({ example }) => example.endpoint).filter((one) => !seen.has(one)));
      for (const target of targets) seen.add(target);
      if (targets.size === 0 || this.#fallbacks.has(stages[at - 1]!)) return [];
      const share = count / this.#samples.length;
      const reached = failed.filter(({ calls }) => calls.some(({ endpoint }) => targets.has(endpoint)));
      const later = reached.length / (share * failed.length);
      const noise = (Z / 2) * Math.sqrt((left * (1 - share)) / (share * failed.length));
      return left - later > MIN_FAILURE_SHARE + noise ? failBefore(at, later) : [];
    });
    return [...before, failBefore(stages.length, 0)];
  }

  /** Returns whether some requests fail significantly more often than the others do. */
  #failsMoreOften(requests: readonly Request[]): boolean {
    const [failed, all] = [requests, this.#all].map(
      (some) => some.filter(({ hasFailed }) => hasFailed).length,
    ) as [number, number];
    const usual = (all - failed + 0.5) / (this.#all.length - requests.length + 1);
    return (
      failed > Math.max(1, usual * requests.length) &&
      surpriseOf(failed, requests.length, usual) > MIN_SURPRISE
    );
  }

  /** Returns whether the work after some call is shorter if the call takes longer. That work overlaps the call. */
  #hasOverlappingWork(): boolean {
    const gaps = new Map<Endpoint, { callUs: number; gapUs: number }[]>();
    for (const { calls, endUs } of this.#samples) {
      let busyUntilUs = -Infinity;
      for (const [at, call] of calls.entries()) {
        const [doneUs, next] = [doneAt(call), calls[at + 1]];
        const gapUs = (next?.sentUs ?? endUs) - doneUs;
        if (
          call.outcome === "ok" &&
          doneUs >= busyUntilUs &&
          gapUs >= -this.#context.toleranceUs &&
          !this.#context.delayed.has(next!)
        )
          addToGroup(gaps, call.endpoint, { callUs: doneUs - call.sentUs, gapUs });
        busyUntilUs = Math.max(busyUntilUs, doneUs);
      }
    }
    return Array.from(gaps.values()).some((own) => {
      const sorted = own.sort((a, b) => a.callUs - b.callUs).map(({ gapUs }) => gapUs);
      const [fast, slow] = [sorted.slice(0, own.length >> 1), sorted.slice(own.length >> 1)];
      const error = (2 * standardDeviation(sorted)) / Math.sqrt(own.length);
      return mean(fast) - mean(slow) > Math.max(this.#minWorkUs + this.#context.toleranceUs, Z * error);
    });
  }

  /** Returns the requests that failed because of a call in some groups. */
  #abortedAt(groups: readonly Group[]): Request[] {
    return groups.flatMap((group) => this.#aborted.get(group) ?? []);
  }

  /**
   * Returns the probability of a stage for a request that reaches it. The samples are successful requests, so they
   * lack those that the stage has failed.
   */
  #probabilityOf({ groups, count }: Stage): number {
    const { succeeded } = this.#outcomes;
    const share = count / this.#samples.length;
    const targets = new Set(groups.map(({ example }) => example.endpoint));
    const aborted = new Set(this.#abortedAt(groups));
    const calling = [succeeded, this.#outcomes.failed, this.#outcomes.aborted]
      .flat()
      .filter(({ calls }) => calls.some(({ endpoint }) => targets.has(endpoint)));
    const survival = 1 - aborted.size / Math.max(1, calling.length);
    return succeeded.length === 0 ? share : share / (share + (1 - share) * survival);
  }

  /**
   * Returns the steps that follow most failed calls to a target, but not the successful ones.
   *
   * @param isFatal - Whether the failure ends the request, so that the usual steps cannot explain any later call.
   */
  #stepsAfterFailure(target: Endpoint, failures: readonly Request[], isFatal: boolean): Step[] {
    const later = failures.flatMap(({ calls }) => {
      const failed = calls.find((call) => call.endpoint === target && lastAttemptOf(call).outcome !== "ok")!;
      return calls.filter(
        ({ endpoint, sentUs }) =>
          endpoint !== target &&
          sentUs >= doneAt(failed) - this.#context.toleranceUs &&
          (isFatal || this.#unsampled.has(endpoint)),
      );
    });
    return Array.from(Map.groupBy(later, ({ endpoint }) => endpoint).values()).flatMap((calls): Step[] => {
      if (2 * calls.length <= failures.length) return [];
      for (const call of calls) this.#placed.add(call);
      const step = stepOf(this.#context.targetOf(calls[0]!));
      const repeat = Math.round(calls.length / failures.length);
      return [repeat > 1 ? wrap({ repeat }, [step]) : step];
    });
  }

  /** Returns steps for the remaining calls that no sample has. They keep the load on their targets. */
  #unplacedSteps(): Step[] {
    return Array.from(this.#unsampled.values()).flatMap((calls) => {
      const { length } = calls.filter((call) => !this.#placed.has(call));
      if (length <= MIN_FAILURE_SHARE * calls.length) return [];
      this.caveats.add("a call that only failed or rare requests make is drawn independently");
      const probability = toProbability(Math.min(1, length / this.#all.length));
      return { ...this.#context.targetOf(calls[0]!), probability, optional: true };
    });
  }

  /** Returns the calls of each sample by group. */
  #groupCalls(): Calls[] {
    const { targetOf, toleranceUs } = this.#context;
    const placed = this.#samples.map(({ calls }) => {
      const latest = new Map<string, { call: Request; place: number }>();
      return calls.map((call, at) => {
        const target = targetOf(call).call;
        const before = latest.get(target);
        const between = calls[at - 1]!;
        const isApart =
          before !== undefined &&
          between !== before.call &&
          between.sentUs >= doneAt(before.call) - toleranceUs &&
          call.sentUs >= doneAt(between) - toleranceUs;
        const place = (before?.place ?? 0) + Number(isApart);
        latest.set(target, { call, place });
        return { call, target, place };
      });
    });
    const inLoops = new Set(
      placed.flatMap((calls) => calls.filter(({ place }) => place >= MAX_PLACES).map(({ target }) => target)),
    );
    const groups = new Map<string, Group>();
    return placed.map((calls) => {
      const own = new Map<Group, Request[]>();
      for (const { call, target, place } of calls) {
        const key = inLoops.has(target) ? target : `${target} ${place}`;
        if (!groups.has(key))
          groups.set(key, {
            example: call,
            counts: [],
            peaks: [],
            failedIn: [],
            gapsUs: [],
            follows: new Map(),
            pairs: new Map(),
          });
        addToGroup(own, groups.get(key)!, call);
      }
      return own;
    });
  }

  /** Counts which groups of one request come first, and which overlap. */
  #compare(calls: Calls): void {
    const entries = [...calls];
    const endsUs = entries.map(([, own]) =>
      own.reduce((latest, call) => Math.max(latest, doneAt(call)), -Infinity),
    );
    for (const [at, [group, own]] of entries.entries()) {
      let before = -1;
      for (let other = 0; other < at; other++)
        if (
          endsUs[other]! <= own[0]!.sentUs + this.#context.toleranceUs &&
          !(endsUs[other]! < endsUs[before]!)
        )
          before = other;
      if (before >= 0)
        group.follows.set(entries[before]![0], (group.follows.get(entries[before]![0]) ?? 0) + 1);
    }
    for (const [at, [group, own]] of entries.entries())
      for (const [later, others] of entries.slice(at + 1)) {
        const overlaps = doOverlap(own, others, this.#context.toleranceUs);
        for (const [one, other] of [
          [group, later],
          [later, group],
        ] as const) {
          const pair = one.pairs.get(other) ?? { both: 0, first: 0, overlapping: 0 };
          one.pairs.set(other, pair);
          pair.both++;
          pair.first += Number(one === group);
          pair.overlapping += Number(overlaps);
        }
      }
  }

  #measureLoops(request: Request, calls: Calls): void {
    for (const [group, own] of calls) {
      group.counts.push(own.length);
      if (own.some((call) => call.topic === undefined && lastAttemptOf(call).outcome !== "ok"))
        group.failedIn.push(request);
      group.peaks.push(
        peakOverlap(
          own.map(({ sentUs }) => sentUs),
          own.map(doneAt),
          this.#context.toleranceUs,
        ),
      );
      if (own.length === 1) continue;
      // The calls of other groups can alternate with these, and are not work.
      const members = new Set(own);
      const serial = new Set(
        [...calls].flatMap(([other, theirs]) => (isParallel(group, other) ? [] : theirs)),
      );
      let idleFromUs = -Infinity;
      for (const call of request.calls.filter((one) => serial.has(one))) {
        if (members.has(call) && call !== own[0] && !this.#context.delayed.has(call))
          group.gapsUs.push(Math.max(0, call.sentUs - idleFromUs));
        idleFromUs = Math.max(idleFromUs, doneAt(call));
      }
    }
  }

  /** Records the work before each stage of one request, and returns the time at which the last stage ends. */
  #measure(stages: readonly Stage[], calls: Calls, fromUs: number): number {
    for (const stage of stages) {
      const own = stage.groups.flatMap((group) => calls.get(group) ?? []);
      if (own.length === 0) continue;
      const first = own.reduce((earliest, call) => (call.sentUs < earliest.sentUs ? call : earliest));
      stage.count++;
      if (!this.#context.delayed.has(first)) stage.leadsUs.push(Math.max(0, first.sentUs - fromUs));
      for (const branch of stage.branches) this.#measure(branch, calls, first.sentUs);
      fromUs = own.reduce((latest, call) => Math.max(latest, doneAt(call)), fromUs);
    }
    return fromUs;
  }

  /** Finds fallbacks. Other calls that depend on each other are a caveat, because steps draw their probabilities independently. */
  #findDependencies(groups: readonly Group[], stages: readonly Stage[], grouped: readonly Calls[]): void {
    const total = this.#samples.length;
    const optional = new Set(groups.filter(({ counts }) => counts.length < (1 - this.#context.loss) * total));
    if (optional.size === 0) return;
    const groupsOf = new Map(this.#samples.map((request, at) => [request, grouped[at]!]));
    const afterFailureOf = (failing: Group, group: Group): number =>
      failing.failedIn.filter((request) => groupsOf.get(request)!.has(group)).length;
    for (const [at, stage] of stages.entries()) {
      const before = stages[at - 1];
      if (before === undefined || this.#fallbacks.get(stages[at - 2]!) === before) continue;
      const [[failing], [group]] = [before.groups, stage.groups] as [[Group], [Group]];
      const both = afterFailureOf(failing, group);
      if (
        before.groups.length + stage.groups.length === 2 &&
        failing.counts.every((count) => count === 1) &&
        both >= Math.max(MIN_FALLBACKS, 0.95 * failing.failedIn.length, 0.95 * group.counts.length) &&
        optional.delete(group)
      )
        this.#fallbacks.set(before, stage);
    }
    // This is the test of a 2 × 2 table, and its correlation coefficient.
    const areRelated = (one: number, other: number, both: number): boolean => {
      const correlation =
        (total * both - one * other) / Math.sqrt(one * other * (total - one) * (total - other));
      return (
        Math.min(one, other) >= MIN_FALLBACKS && Math.abs(correlation) > Math.max(0.3, 5 / Math.sqrt(total))
      );
    };
    // A choice of one among many calls correlates each pair only weakly, but keeps their number constant.
    const counts = grouped.map((calls) => [...calls.keys()].filter((group) => optional.has(group)).length);
    const independent = sum(
      Array.from(optional, ({ counts: { length } }) => (length / total) * (1 - length / total)),
    );
    if (total >= MIN_CHOICES && pow(standardDeviation(counts), 2) < independent / 2)
      this.caveats.add(DEPENDENT);
    for (const group of optional)
      for (const other of groups)
        if (
          other !== group &&
          ((optional.has(other) &&
            areRelated(group.counts.length, other.counts.length, group.pairs.get(other)?.both ?? 0)) ||
            areRelated(group.counts.length, other.failedIn.length, afterFailureOf(other, group)))
        )
          this.caveats.add(DEPENDENT);
  }

  /** Returns a step for work that a request does `times` times on average, or none if it is too little. */
  #work(samplesUs: readonly number[], times: number, isSerial: boolean): { serviceTime: string }[] {
    const meanUs = times * mean(samplesUs);
    if (meanUs > this.#minWorkUs) return [{ serviceTime: fitDistribution(samplesUs) }];
    if (isSerial) this.#leftoverUs += meanUs;
    return [];
  }

  /** Returns the steps of the outermost sequence, with a pool around the stages of each transaction. */
  #sequenceOf(stages: readonly Stage[], errors: readonly Step[][]): Step[] {
    const parts = this.#partsOf(stages, true).map((part, at) => [...errors[at]!, ...part]);
    for (const [service, pool] of this.#context.transactions) {
      const isPooled = ({ groups }: Stage): boolean =>
        groups.some(({ example }) => example.topic === undefined && example.endpoint.service === service);
      const [first, last] = [stages.findIndex(isPooled), stages.findLastIndex(isPooled)];
      if (first === -1) continue;
      // The work before the first call is a step of its own, and precedes the transaction.
      const before = parts[first]!.splice(0, parts[first]!.length - 1);
      const held = parts.slice(first, last + 1).flatMap((part) => part.splice(0));
      if (held.length > 0) parts[first] = [...before, inPool(pool, held)];
    }
    return parts.flat();
  }

  /** Returns the steps of each stage. */
  #partsOf(stages: readonly Stage[], isSerial: boolean): Step[][] {
    return stages.map((stage, at): Step[] => {
      if (this.#fallbacks.has(stages[at - 1]!)) return [];
      const { groups, branches, leadsUs, count } = stage;
      const share = count / this.#samples.length;
      const modifier =
        share >= 1 - this.#context.loss
          ? undefined
          : { probability: toProbability(this.#probabilityOf(stage)) };
      const { requests } = groups[0]!.example.endpoint;
      if (
        modifier !== undefined &&
        requests.filter(({ isOrphan }) => isOrphan).length > MAX_ORPHANS * requests.length
      )
        this.caveats.add("a call can seem optional because its client spans were lost");
      const lead = this.#work(leadsUs, share, isSerial);
      if (branches.length === 0) {
        const steps = [...lead, this.#callStep(groups[0]!, isSerial, this.#fallbacks.get(stage))];
        return modifier === undefined ? steps : [wrap(modifier, steps)];
      }
      const parallel = branches
        .map((branch) => this.#partsOf(branch, false).flat())
        .map((steps) => (steps.length === 1 ? steps[0] : steps));
      return [...lead.map((work) => ({ ...modifier, ...work })), { parallel }];
    });
  }

  #callStep({ example, counts, peaks, gapsUs }: Group, isSerial: boolean, fallback?: Stage): Step {
    const target = this.#context.targetOf(example);
    if (target.policy !== undefined)
      this.caveats.add(
        "a call with a stricter timeout or fewer attempts copies the rest of its policy from other calls",
      );
    if (fallback !== undefined) {
      const work = this.#work(fallback.leadsUs, fallback.count / this.#samples.length, isSerial);
      return { ...target, fallback: [...work, this.#callStep(fallback.groups[0]!, isSerial)] };
    }
    const failures = this.#all
      .filter(({ calls }) =>
        calls.some(
          (call) =>
            call.endpoint === example.endpoint &&
            call.topic === undefined &&
            lastAttemptOf(call).outcome !== "ok",
        ),
      )
      .filter(({ outcome, isShed }) => outcome !== "timeout" && !isShed);
    const survivors = failures.filter(({ hasFailed }) => !hasFailed).length;
    const isOptional = 2 * survivors > failures.length;
    if (
      isOptional ? this.#failsMoreOften(failures) : survivors > Math.max(MIN_FALLBACKS, 0.1 * failures.length)
    )
      this.caveats.add(
        `requests survive only some failures of a call, as with redundant calls, and ${isOptional ? "all" : "none"} in the scenario`,
      );
    const after = this.#stepsAfterFailure(example.endpoint, failures, isSerial && !isOptional);
    const call =
      after.length > 0
        ? { ...target, fallback: isOptional ? after : [...after, { errorRate: "100%" }] }
        : isOptional
          ? { ...target, optional: true }
          : stepOf(target);
    const meanCount = mean(counts);
    const isConstant =
      Math.abs(meanCount - Math.round(meanCount)) <= 0.01 * meanCount &&
      standardDeviation(counts) <= 0.15 * meanCount;
    if (isConstant && Math.round(meanCount) === 1) return call;
    // A varying number of calls becomes a binomial one with the same mean.
    const repeat = isConstant
      ? Math.round(meanCount)
      : Math.max(Math.ceil(meanCount), percentile(sortedOf(counts), 0.95));
    const concurrency = percentile(sortedOf(peaks), 0.95);
    const body = [
      ...(concurrency === 1 ? this.#work(gapsUs, gapsUs.length / this.#samples.length, isSerial) : []),
      call,
    ];
    const loop = { repeat, ...(concurrency > 1 && { concurrency }) };
    // The work is between the calls, so the first call has none before it.
    if (isConstant && body.length > 1)
      return { steps: repeat === 2 ? [call, ...body] : [call, wrap({ repeat: repeat - 1 }, body)] };
    if (isConstant) return wrap(loop, body);
    // Every request that has the loop makes at least one call.
    if (concurrency === 1 && repeat === 2)
      return { steps: [call, wrap({ probability: toProbability(meanCount - 1) }, body)] };
    this.caveats.add("the number of calls varies, as with paging or hedging, and only its mean is kept");
    if (body.length > 1) {
      const further = wrap({ probability: toProbability((meanCount - 1) / (repeat - 1)) }, body);
      return { steps: [call, { repeat: repeat - 1, steps: further }] };
    }
    return { ...loop, steps: wrap({ probability: toProbability(meanCount / repeat) }, body) };
  }
}

const stepOf = (target: Target): Step => (Object.keys(target).length === 1 ? target.call : { ...target });

/** Returns a step that holds one connection for all of some steps, even if one of them is a loop. */
function inPool(pool: string, steps: readonly Step[]): Step {
  const [only] = steps;
  if (steps.length > 1) return { pool, steps };
  if (typeof only === "string") return { call: only, pool };
  return Object.keys(only!).join() === "steps" ? { pool, ...only } : { pool, steps };
}

/** Applies modifiers to steps, in the shortest form that has the same meaning. */
function wrap(modifiers: Readonly<Record<string, unknown>>, steps: readonly Step[]): Step {
  const [only] = steps;
  if (steps.length > 1) return { ...modifiers, steps };
  if (typeof only === "string") return { call: only, ...modifiers };
  // Within a step, `optional` applies to the whole loop.
  return "repeat" in modifiers && ("optional" in only! || "fallback" in only!)
    ? { ...modifiers, steps: only }
    : { ...only, ...modifiers };
}

/** Returns whether a call in one list overlaps one in the other. Both are in order of their start. */
function doOverlap(some: readonly Request[], others: readonly Request[], toleranceUs: number): boolean {
  const endsUs = [-Infinity, -Infinity];
  for (let [a, b] = [0, 0]; a < some.length || b < others.length;) {
    const side = b === others.length || (a < some.length && some[a]!.sentUs <= others[b]!.sentUs) ? 0 : 1;
    const call = side === 0 ? some[a++]! : others[b++]!;
    if (call.sentUs + toleranceUs < endsUs[1 - side]!) return true;
    endsUs[side] = Math.max(endsUs[side]!, doneAt(call));
  }
  return false;
}

function isParallel(one: Group, other: Group): boolean {
  const pair = one.pairs.get(other);
  return pair !== undefined && pair.overlapping > MIN_OVERLAP * pair.both;
}

function componentsOf(groups: readonly Group[], isLinked: (one: Group, other: Group) => boolean): Group[][] {
  const left = new Set(groups);
  const components: Group[][] = [];
  for (const group of left) {
    const found = reachable([group], (one) => [...left].filter((other) => isLinked(one, other)));
    components.push(groups.filter((one) => found.has(one)));
    for (const one of found) left.delete(one);
  }
  return components;
}

/** Decomposes groups into a sequence of stages, as a series-parallel order (Valdes, Tarjan and Lawler 1982). */
function sequenceOf(groups: readonly Group[], caveats: Set<string>): Stage[] {
  const precedes = (one: Group, other: Group): boolean =>
    2 * (one.pairs.get(other)?.first ?? 0) > (one.pairs.get(other)?.both ?? 0);
  const sorted: Group[] = [];
  for (const group of groups) {
    const next = sorted.findIndex((other) => precedes(group, other));
    sorted.splice(next === -1 ? sorted.length : next, 0, group);
  }
  return componentsOf(sorted, isParallel).flatMap((component): Stage[] => {
    const stage = { groups: component, leadsUs: [], count: 0 };
    if (component.length === 1) return [{ ...stage, branches: [] }];
    const branches = componentsOf(component, (one, other) => !isParallel(one, other));
    if (branches.length > 1)
      return [{ ...stage, branches: branches.map((branch) => sequenceOf(branch, caveats)) }];
    // Chains that run in parallel have such an order if a call in one always happens to end before a call in another starts.
    const follows = (one: Group, other: Group): boolean =>
      2 * (one.follows.get(other) ?? 0) > (one.pairs.get(other)?.both ?? 0);
    const chains = componentsOf(component, (one, other) => follows(one, other) || follows(other, one));
    if (chains.length > 1) return [{ ...stage, branches: chains.map((chain) => sequenceOf(chain, caveats)) }];
    caveats.add("its calls do not form sequences and parallel branches, so some wait longer in the scenario");
    // The order is not series-parallel, so the groups that do not overlap the first one follow all that do.
    const early = component.filter((one) => one === component[0] || isParallel(one, component[0]!));
    return [early, component.filter((one) => !early.includes(one))].flatMap((part) =>
      sequenceOf(part, caveats),
    );
  });
}
