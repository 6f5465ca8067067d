/** Turns a call graph into the settings of a scenario. */
import {
  addToGroup,
  asRecord,
  formatList,
  formatPercent,
  groupDigits,
  mean,
  percentile,
  pluralize,
  sum,
} from "../../base/index.ts";
import { findChanges, hasChangingMix, hasChangingOverhead } from "./changes.ts";
import { peakOverlap } from "./concurrency-limit.ts";
import { isRead } from "./conventions.ts";
import { formatMeasured } from "./distribution.ts";
import { inferLoad, UNFINISHED, type Coverage, type Load } from "./load.ts";
import { Namespace } from "./names.ts";
import {
  attemptsOf,
  endsAtTimeout,
  findStricterPolicies,
  inferPolicy,
  longTimeoutOf,
  policyBoundsOf,
  type PolicyBounds,
  minTimeoutOf,
  sortedOf,
  unknownPolicyOf,
} from "./policies.ts";
import {
  findLimitBeforeSpans,
  findPool,
  findServerLimit,
  findSharedPools,
  hasBothSpans,
  hasLostSpans,
  hasWaitsBetweenCalls,
  overheadOf,
  withoutOuterWork,
  type CallWaits,
  type ReachedLimit,
  type ServerLimit,
} from "./queueing.ts";
import { findProtection } from "./protection.ts";
import { hasOutliers } from "./pauses.ts";
import { attemptsByCaller, isSynchronous, lateEndsOf, refineCalls } from "./refine-calls.ts";
import { replicasOf } from "./replicas.ts";
import {
  callsOf,
  endpointsOf,
  labelOf,
  requestsOf,
  type CallGraph,
  type Endpoint,
  type Request,
  type Service,
} from "./requests.ts";
import { measured, sectionOf, valueOf, type Finding, type Findings } from "./setting.ts";
import type { Shedding } from "./shedding.ts";
import { inferSteps, type Step, type Target } from "./steps.ts";

/** The latency of an endpoint's successful requests in the recording that gives the load. */
export interface MeasuredLatency {
  readonly service: string;
  readonly endpoint: string;
  readonly requests: number;
  /** Undefined if every request failed. */
  readonly p50Us: number | undefined;
  /** Also undefined if callers abandoned over 1% of the requests, whose spans may then have ended early. */
  readonly p99Us: number | undefined;
  /** The fraction of all its requests that failed. */
  readonly errorRate: number;
  /** Its successful requests per second at the scenario's load. 0 if it is not known. */
  readonly goodput: number;
}

export interface ImportedService {
  readonly name: string;
  /** Its name in the traces. */
  readonly label: string;
  /** The number of instance IDs in its spans. */
  readonly instances: number;
  /** The services and client groups that call it, by name. */
  readonly callers: ReadonlyMap<string, PolicyBounds>;
}

export interface Model {
  /** The sections `services`, `clients`, `network` and `run`. */
  readonly settings: Findings;
  readonly services: readonly ImportedService[];
  readonly latencies: readonly MeasuredLatency[];
  /** Whether the recorded requests were evenly spaced. The scenario's are not. */
  readonly isEvenlySpaced: boolean;
  readonly overload: Load["overload"];
  /** The requests per second that all services receive together. */
  readonly callsPerSecond: number;
}

/** The `concurrency` of a service whose limit the traces do not show. */
export const UNLIMITED = 10_000;
/** The name of the pool that stands for a lock. Other pools are named after services or endpoints. */
const LOCK = "entry-lock";
/** The name of the pool that stands for slots that are released before the response. */
const WORKERS = "workers";
/** The number of other services with which a measured limit is tested for a shared resource. */
const MAX_CONTENDED = 5;
const RISING_ERRORS = "the error rate is constant, although requests fail more often under load";
const CHANGED_WORK =
  "its service time or its limit changes during the recording, and the scenario has an average";
const SHARED_WAITS = "its service time includes waits for the requests of another service";
const BAD_REPLICA = "its errors come mostly from some replicas, and the scenario spreads them over all";
const HIDDEN_CALLS = "the spans of some calls are missing, so their time counts as work";
const HIDDEN_WAITS = "its service time can include the waits behind requests whose spans are missing";
const CHANGED_CALLS = "the number or order of its calls changes during the recording";
const REGULAR_CALLS =
  "a call recurs too regularly for a probability, as behind a cache with a TTL, so the scenario can make too many at a higher load";
const CHANGED_ERRORS =
  "its error rate changes during the recording, as in a partial outage, and the scenario has the average";
const TRANSACTION =
  "the scenario releases a connection between calls, so its capacity is too high if a transaction holds it";
const BYPASS = "its requests bypass the concurrency limit in the recording, but not in the scenario";
const OUTLIERS =
  "a few very slow requests take much of its time; if a pause or a clock step caused them, the capacity is too low";
const LATE_ENDS =
  "spans continue long after the response; simulated callers wait for that time, but real ones did not";
/** A limit is saturated if this fraction of the requests waits for it. */
const SATURATED = 0.9;
/** The fraction of a saturated closed loop's throughput that the scenario offers. At all of it, the queue would diverge. */
const STABLE_LOAD = 0.8;
/** A run has about this many requests, within these durations. */
const [RUN_REQUESTS, MIN_RUN_S, MAX_RUN_S] = [5_000, 20, 120];
/** At a low rate, a run is longer, up to this duration, so that it has this many requests. */
const [MIN_RUN_REQUESTS, MAX_SPARSE_RUN_S] = [100, 7_200];

/** Infers the system behind a call graph, and adds to the graph's notes. */
export function inferModel(graph: CallGraph, coverage: Coverage): Model {
  const shedding = refineCalls(graph);
  return new ModelBuilder(graph, inferLoad(graph, coverage), shedding).build();
}

/** Returns whether a service only sends requests, one per trace, to one other service, as a load generator does. */
function isClient(service: Service): boolean {
  const requests = requestsOf(service);
  if (!requests.every((request) => request.source === "root" && request.calls.length <= 1)) return false;
  const calls = callsOf(requests);
  const ownUs = requests.map(({ startUs, endUs, calls: [call] }) =>
    call === undefined ? 0 : call.sentUs - startUs + endUs - attemptsOf(call).at(-1)!.receivedUs,
  );
  return (
    calls.length > 0 &&
    calls.every((call) => isSynchronous(call) && call.endpoint.service === calls[0]!.endpoint.service) &&
    calls[0]!.endpoint.service !== service &&
    mean(ownUs) <= 0.05 * mean(requests.map(({ startUs, endUs }) => endUs - startUs))
  );
}

const isReleasedEarly = ({ releaseOffsetUs = 0 }: ServerLimit): boolean => releaseOffsetUs < 0;

/** Returns a phrase on when a slot or a connection is released, relative to a span. */
const describeRelease = (offsetUs: number): string =>
  `released about ${formatMeasured(Math.abs(offsetUs))} ${offsetUs < 0 ? "before" : "after"} the span ends`;

/** Returns whether an endpoint waits for a slot only in the scenario, so that its latencies are not comparable. */
const bypassesSlots = ({ bypassing, isLock }: ServerLimit, endpoint: Endpoint): boolean =>
  isLock !== true && bypassing?.has(endpoint) === true;

/**
 * Returns the `readOnly` setting of an endpoint, unless the default is right: an endpoint is a read if it makes calls
 * and all of them are reads. Only reads can be cached.
 */
function readOnlyOf({ words, requests }: Endpoint): boolean | undefined {
  const calls = callsOf(requests);
  if (calls.length === 0) return isRead(words) === true ? true : undefined;
  const onlyReads = calls.every((call) => isSynchronous(call) && isRead(call.endpoint.words) !== false);
  return isRead(words) === false && onlyReads ? false : undefined;
}

class ModelBuilder {
  readonly #graph: CallGraph;
  readonly #load: Load;
  readonly #shedding: ReadonlyMap<Service, Shedding>;
  readonly #clients: ReadonlySet<Service>;
  readonly #services: readonly Service[];
  readonly #systemNames = new Namespace();
  readonly #names = new Map<Service | Endpoint, string>();
  readonly #settings: Findings = new Map();
  /** The services whose requests delay each other. */
  #contended: readonly Service[] = [];
  readonly #waits: CallWaits;
  /** The endpoints whose work between calls includes waits. */
  readonly #waiting = new Set<Endpoint>();
  /** The services whose calls wait between the client span and the server span, although no limit explains it. */
  readonly #waitedFor = new Set<Service>();
  /** The services whose limit can also be a pool of their only caller. */
  readonly #mayBePools = new Set<Service>();
  /** Each pool, by caller and then by the service that it connects to. */
  readonly #pools = new Map<Service, Map<Service, { name: string; limit: ReachedLimit }>>();
  /** The name of the queue in front of each endpoint that is called asynchronously. */
  readonly #queues = new Map<Endpoint, string>();
  readonly #callers = new Map<Service, Map<string, PolicyBounds>>();
  /** The endpoints whose steps are approximate, by the reason. */
  readonly #caveats = new Map<string, string[]>();
  /** The scenario's load as a fraction of the recorded one. */
  #loadScale = 1;

  constructor(graph: CallGraph, load: Load, shedding: ReadonlyMap<Service, Shedding>) {
    // A sample shows too few requests in flight, and a queue of that size would reject too many.
    this.#shedding = load.isSampled
      ? new Map(Array.from(shedding, ([service, one]) => [service, { ...one, maxInFlight: undefined }]))
      : shedding;
    this.#graph = graph;
    this.#load = load;
    this.#waits = { insideUs: new Map(), delayed: new Set(), isSampled: load.isSampled };
    this.#clients = new Set(graph.services.filter(isClient));
    const entered = new Set(load.entries.map(({ endpoint }) => endpoint.service));
    this.#services = graph.services
      .filter((service) => !this.#clients.has(service) && service.endpoints.size > 0)
      .sort((a, b) => Number(entered.has(b)) - Number(entered.has(a)));
    for (const service of graph.services) {
      // Istio names a service with its namespace, as in `reviews.bookinfo`.
      this.#names.set(
        service,
        this.#systemNames.claimSystem(labelOf(service).replace(/\.svc(?:\.cluster\.local)?$/, "")),
      );
      this.#callers.set(service, new Map());
      const own = new Namespace();
      for (const endpoint of service.endpoints.values())
        this.#names.set(endpoint, own.claimEndpoint(endpoint.words));
    }
  }

  build(): Model {
    const { renamed } = this.#systemNames;
    if (renamed.length > 0)
      this.#graph.notes.push(
        `Renamed ${formatList(renamed)}, because the name is reserved or belongs to another service or its replica.`,
      );
    const limits = this.#findLimits();
    this.#contended = this.#services.filter((_, at) => limits[at]!.isReached || limits[at]!.hasContention);
    for (const endpoint of endpointsOf(this.#services))
      if (hasWaitsBetweenCalls(endpoint, this.#waits, this.#graph.toleranceUs)) this.#waiting.add(endpoint);
    const contended = this.#services
      .filter((service, at) => this.#hasWaits(service, limits[at]!))
      .map(labelOf);
    if (contended.length > 0)
      this.#graph.notes.push(
        `Requests are slower when others are in flight, but no limit explains all of it, in ${formatList(contended)}. The cause can be a shared CPU, a lock, a slow period, replicas without instance IDs, or traces that are a sample (see \`--sampling-rate\`). Their service times include these waits, and their capacity is uncertain.`,
      );
    const saturated = this.#services.filter((service) => this.#isSaturated(service)).map(labelOf);
    if (saturated.length > 0) {
      this.#loadScale = STABLE_LOAD;
      this.#graph.notes.push(
        `Nearly all requests wait in ${formatList(saturated)}, but the queue does not grow, as in a load test with a closed loop of users. The recorded rate is then the capacity, at which the queue of Poisson arrivals diverges. The scenario assumes ${formatPercent(STABLE_LOAD)} of that rate, so its latency differs from the recorded one.`,
      );
    }
    const section = sectionOf(this.#settings, "services");
    for (const [at, service] of this.#services.entries())
      section.set(this.#names.get(service)!, this.#serviceOf(service, limits[at]!));
    for (const [caveat, endpoints] of this.#caveats)
      this.#graph.notes.push(`The steps of ${formatList(endpoints)} are approximate: ${caveat}.`);
    for (const [endpoint, name] of this.#queues)
      section.set(name, {
        value: {
          program: "queue",
          consumer: this.#pathOf(endpoint),
          prefetch: UNLIMITED,
          maxDeliveries: 1,
          visibilityTimeout: "1h",
        },
        basis: "assumed",
        detail: "only the consumer limits the rate, and a failed message is not redelivered",
      });
    const perSecond = this.#addClients();
    this.#addNetwork();
    const secondsFor = (requests: number): number => 10 * Math.ceil(requests / perSecond / 10);
    const seconds = Math.max(
      MIN_RUN_S,
      Math.min(MAX_RUN_S, secondsFor(RUN_REQUESTS)),
      Math.min(MAX_SPARSE_RUN_S, secondsFor(MIN_RUN_REQUESTS)),
    );
    this.#settings.set("run", { value: { until: `${seconds}s`, record: "metrics" } });
    const services = this.#services.map((service) => ({
      name: this.#names.get(service)!,
      label: labelOf(service),
      instances: [...new Set(requestsOf(service).map(({ instance }) => instance))].filter(
        (one) => this.#graph.processes[one]?.instance,
      ).length,
      callers: this.#callers.get(service)!,
    }));
    const latencies = this.#services.flatMap((service, at) =>
      endpointsOf([service]).flatMap((one) => (bypassesSlots(limits[at]!, one) ? [] : this.#latencyOf(one))),
    );
    const { entries, isEvenlySpaced, overload } = this.#load;
    const callsPerSecond =
      (perSecond * sum(endpointsOf(this.#services).map(({ requests }) => requests.length))) / entries.length;
    return { settings: this.#settings, services, latencies, isEvenlySpaced, overload, callsPerSecond };
  }

  /** Returns whether a service's requests wait for something that the scenario lacks. */
  #hasWaits(service: Service, { hasContention }: ServerLimit): boolean {
    return (
      hasContention ||
      this.#waitedFor.has(service) ||
      endpointsOf([service]).some((endpoint) => this.#waiting.has(endpoint))
    );
  }

  /** Returns whether a closed loop keeps a service's slots, or the connections to it, busy all the time. */
  #isSaturated(service: Service): boolean {
    const { isBounded, fromUs, toUs } = this.#load;
    // A bounded queue also keeps the number in flight constant, and a consumer's backlog does not slow down the users.
    if (!isBounded || this.#shedding.has(service)) return false;
    const { insideUs, delayed } = this.#waits;
    const requests = requestsOf(service).filter(({ startUs }) => startUs >= fromUs && startUs <= toUs);
    const waited = requests.filter(
      (one) =>
        one.outcome !== "timeout" &&
        one.topic === undefined &&
        (one.queuedUs > 0 || insideUs.has(one) || delayed.has(one)),
    );
    return waited.length > SATURATED * requests.length;
  }

  #pathOf(endpoint: Endpoint): string {
    const service = this.#names.get(endpoint.service)!;
    return endpoint.service.endpoints.size === 1 ? service : `${service}.${this.#names.get(endpoint)!}`;
  }

  /** Finds the limit of each service and the pools of its callers. The waits for them are then known. */
  #findLimits(): ServerLimit[] {
    const { toleranceUs } = this.#graph;
    const inSpansOf = (service: Service): ServerLimit => findServerLimit(service, this.#waits, toleranceUs);
    const inSpans = this.#services.map(inSpansOf);
    const contended = new Set(this.#services.filter((_, at) => inSpans[at]!.hasContention));
    const beforeSpans = this.#services.map((service, at) => {
      // The wait of a single caller can be for its pool or for the service. The two limits act alike, so the service gets it.
      const limit = inSpans[at]!.isReached
        ? undefined
        : findLimitBeforeSpans(requestsOf(service), this.#waits, toleranceUs);
      const isUntraced =
        inSpans[at]!.isReached && requestsOf(service).every(({ source }) => source === "client");
      if (limit?.isReached === true || isUntraced) {
        const callers = requestsOf(service)
          .filter(isSynchronous)
          .map(({ caller }) => caller!.instance);
        if (new Set(callers).size === 1) this.#mayBePools.add(service);
        if (this.#mayBePools.has(service))
          this.#graph.notes.push(
            `Calls to ${labelOf(service)} wait ${isUntraced ? "within their client spans" : "before their server spans"}, and they come from one process. The scenario gives the limit to ${labelOf(service)}, but it can also be that caller's pool of connections per host. Check that before you scale either of them.`,
          );
      }
      if (limit?.isReached === true) return limit;
      if (limit?.brokerWaitUs !== undefined) return { ...inSpans[at]!, brokerWaitUs: limit.brokerWaitUs };
      for (const [caller, attempts] of attemptsByCaller(service)) {
        const pool = this.#clients.has(caller)
          ? undefined
          : findPool(attempts, this.#waits, toleranceUs, contended.has(caller));
        if (pool !== undefined) this.#addPool(caller, [service], pool);
      }
      if (limit?.hasContention === true) this.#waitedFor.add(service);
      return undefined;
    });
    for (const caller of this.#services) {
      const calls = callsOf(requestsOf(caller)).filter(isSynchronous);
      const attempts = Map.groupBy(calls.flatMap(attemptsOf), ({ endpoint }) => endpoint.service);
      const sizes = new Map(
        Array.from(this.#pools.get(caller) ?? [], ([to, { limit }]) => [to, limit.atLeast]),
      );
      for (const { targets, limit } of findSharedPools(attempts, sizes, this.#waits, toleranceUs))
        this.#addPool(caller, targets, limit);
    }
    for (const pools of this.#pools.values())
      for (const target of pools.keys()) this.#waitedFor.delete(target);
    // A wait for a pool before the first call looks like a wait for a slot, until the pool is known.
    return this.#services.map((service, at) => {
      const limit = beforeSpans[at] ?? (this.#pools.has(service) ? inSpansOf(service) : inSpans[at]!);
      // Without requests whose order is known, no wait can be found.
      const requests = requestsOf(service);
      const isUnknown = requests.filter(({ isMistimed }) => isMistimed).length > 0.9 * requests.length;
      return isUnknown && !limit.isReached ? { ...limit, hasContention: true } : limit;
    });
  }

  #addPool(caller: Service, targets: readonly Service[], limit: ReachedLimit): void {
    const name = `${this.#names.get(targets[0]!)!}${targets.length > 1 ? "-shared" : ""}`;
    if (!this.#pools.has(caller)) this.#pools.set(caller, new Map());
    for (const target of targets) this.#pools.get(caller)!.set(target, { name, limit });
  }

  /** Adds notes on what one queue on each of several equal replicas does not reproduce. */
  #noteDeviations(service: Service, limit: ServerLimit, imbalance: number | undefined): void {
    const label = labelOf(service);
    const pools = Array.from(this.#pools.get(service)?.values() ?? [], (pool) => pool.limit);
    const uneven = [limit, ...(limit.byEndpoint?.values() ?? []), ...pools].find(
      ({ highest }) => highest !== undefined,
    );
    const overlong = limit.overlong?.size ?? 0;
    const offsetUs = [...(limit.byEndpoint?.values() ?? [limit])].find(
      (one) => one.releaseOffsetUs !== undefined,
    )?.releaseOffsetUs;
    const notes = [
      offsetUs !== undefined &&
        `The waits in ${label} fit best if a slot is ${describeRelease(offsetUs)}. ${this.#load.isDamaged ? "The spans that the damaged file lacks can have that effect. " : ""}${offsetUs < 0 ? "The cause can be a streamed response, a pool that only a part of the request holds, a limit that changed or that replicas share, or traces that are a sample (see `--sampling-rate`). The scenario has a pool for that part." : "The cause can be cleanup after the response, or a limit that changed. The scenario adds that time to the work, so its latency is too high."}`,
      uneven !== undefined &&
        `The replicas of ${label} have different limits, from ${uneven.atLeast} to at least ${uneven.highest}. The scenario gives all of them the lowest, because that replica saturates first under an even load. Its latency is then too high.`,
      imbalance !== undefined &&
        `The load of ${label} is uneven: its busiest replica does ${imbalance.toFixed(1)} times an equal share of the work, as with a hot shard or a standby. The scenario spreads the load evenly, so with all replicas it would overstate the capacity by that factor. Check \`replicas\`.`,
      limit.brokerWaitUs !== undefined &&
        `The messages of ${label} wait ${formatMeasured(limit.brokerWaitUs)} on average, but not as in one queue. The cause can be partitions, several consumer groups, redeliveries or polling. The scenario and the latency comparison omit this wait, and the real capacity can be much lower.`,
      overlong > 0 &&
        `The service times of ${label} omit ${pluralize(overlong, "span")} that lasted far longer than the others without holding a slot. The cause can be a stream or a wrong end time.`,
    ];
    this.#graph.notes.push(...notes.filter((note) => note !== false));
  }

  #concurrencyOf(service: Service, limit: ServerLimit): Finding {
    const requests = requestsOf(service);
    const pools =
      limit.isLock === true
        ? "the lock"
        : limit.byEndpoint
          ? "the pools of endpoints"
          : isReleasedEarly(limit)
            ? "the workers"
            : undefined;
    const hasLateEnds = endpointsOf([service]).some((one) => lateEndsOf(one).length > 0);
    const isBound = !limit.hasContention && (limit.releaseOffsetUs ?? limit.rival) === undefined;
    if (limit.isReached && pools === undefined && isBound && hasLostSpans(requests))
      return {
        value: limit.atLeast,
        basis: "lower bound",
        detail: "server spans are missing",
        alternative: Math.ceil(1.5 * limit.atLeast),
      };
    if (limit.isReached && pools === undefined)
      return hasLateEnds
        ? {
            value: limit.atLeast,
            basis: "assumed",
            detail: "it is lower if the spans that end late hold no slot",
            alternative: Math.ceil(limit.atLeast / 2),
          }
        : endpointsOf([service]).some((endpoint) =>
              hasOutliers(endpoint.requests.filter((one) => limit.overlong?.has(one) !== true)),
            )
          ? {
              value: limit.atLeast,
              basis: "assumed",
              detail: "a pause can also explain the few long waits",
              alternative: UNLIMITED,
            }
          : this.#reachedLimit(
              limit,
              this.#mayBePools.has(service)
                ? "calls queued for it, or for as many connections per host"
                : undefined,
            );
    const maxInFlight = this.#shedding.get(service)?.maxInFlight;
    const neededOf = (): number => Math.max(1, this.#neededSlots(requests, limit));
    const cause =
      pools !== undefined
        ? `the waits for ${pools}`
        : this.#hasWaits(service, limit) || limit.brokerWaitUs !== undefined
          ? "unexplained waits"
          : hasLateEnds && "spans that end late";
    if (cause !== false)
      return {
        value: maxInFlight ?? Math.max(UNLIMITED, 2 * neededOf()),
        basis: "assumed",
        ...(this.#load.isSampled
          ? { detail: "a sample does not show the limit", atLeast: limit.atLeast }
          : { detail: `${cause} hide any limit` }),
        alternative: Math.min(maxInFlight ?? Infinity, neededOf()),
      };
    if (maxInFlight !== undefined && limit.atLeast >= maxInFlight)
      return this.#reachedLimit({ atLeast: maxInFlight, isExact: true }, "further requests were rejected");
    return {
      value: maxInFlight ?? Math.max(UNLIMITED, 2 * limit.atLeast),
      basis: "assumed",
      detail: `no limit was reached${requests.some(({ outage }) => outage !== undefined) ? " outside outages" : ""}`,
      atLeast: limit.atLeast,
      // A sample shows fewer requests in flight than there were.
      alternative: this.#load.isSampled ? Math.max(limit.atLeast, neededOf()) : limit.atLeast,
    };
  }

  /** Returns the slots per replica that carry the recorded load with some headroom, by Little's law. */
  #neededSlots(requests: readonly Request[], limit: ServerLimit): number {
    const { ratePerRequest, isSampled, fromUs, toUs } = this.#load;
    const own = requests.filter(({ startUs }) => startUs >= fromUs && startUs <= toUs);
    // A request keeps its slot while it waits for a lock or a pool.
    const keepsSlot = limit.isLock === true || limit.byEndpoint !== undefined || isReleasedEarly(limit);
    const busyUs = sum(
      own.map(({ startUs, endUs, queuedUs }) => endUs - startUs - (keepsSlot ? 0 : queuedUs)),
    );
    const inFlight = (ratePerRequest * busyUs) / 1e6 / (replicasOf(requests).value as number);
    return Math.ceil((isSampled ? 1.2 : 1.05) * inFlight);
  }

  #reachedLimit(
    { atLeast, isExact, hasContention, highest, releaseOffsetUs, rival }: ReachedLimit,
    evidence = "requests queued for it",
  ): Finding {
    if (isExact) return measured(atLeast, evidence);
    if (highest !== undefined)
      return {
        value: atLeast,
        basis: "assumed",
        detail: `the lowest limit of a replica; another has at least ${highest}`,
        alternative: highest,
      };
    const alternative = Math.ceil(1.5 * atLeast);
    if (hasContention === true)
      return {
        value: atLeast,
        basis: "assumed",
        detail: "it explains only a part of the waits",
        alternative,
      };
    if (releaseOffsetUs !== undefined)
      return {
        value: atLeast,
        basis: "assumed",
        detail: `it fits best if it is ${describeRelease(releaseOffsetUs)}`,
        alternative,
      };
    if (rival !== undefined)
      return {
        value: atLeast,
        basis: "assumed",
        detail: `${rival} fits too, if it is not released when the span ends`,
        alternative: rival,
      };
    return {
      value: atLeast,
      basis: "lower bound",
      detail: "requests queued, but a higher limit fits too",
      alternative,
    };
  }

  #serviceOf(service: Service, limit: ServerLimit): Findings {
    const requests = requestsOf(service);
    const findings: Findings = new Map();
    const { imbalance, ...replicas } = replicasOf(requests);
    this.#noteDeviations(service, limit, imbalance);
    if (replicas.value !== 1 || replicas.basis !== "measured")
      findings.set(
        "replicas",
        replicas.basis === "measured" && hasLostSpans(requests)
          ? { ...replicas, basis: "lower bound", detail: "server spans are missing" }
          : replicas,
      );
    const transactional = endpointsOf([service]).filter((one) => this.#mayHoldConnection(one));
    const fitted = this.#concurrencyOf(service, limit);
    const hasHiddenWaits = limit.isReached && (hasLostSpans(requests) || this.#load.isDamaged);
    // A resource that two services share leaves unexplained waits in at least one of them.
    const neighbors = (
      fitted.basis === "measured"
        ? this.#contended.filter((other) => other !== service).slice(0, MAX_CONTENDED)
        : []
    )
      .map(requestsOf)
      .map((some) => ({
        startsUs: sortedOf(some.map(({ startUs }) => startUs)),
        endsUs: sortedOf(some.map(({ endUs }) => endUs)),
      }));
    const changes = new Map(
      endpointsOf([service]).map((one) => [
        one,
        findChanges(one, this.#load, this.#waits, this.#graph.toleranceUs, neighbors),
      ]),
    );
    // The waits behind a lowered limit look like longer work.
    const [, change] =
      (
        [
          ["work", "it fits a part of the recording, and may have changed"],
          ["isShared", "the requests of another service delay it too, so the two may share a limit"],
          ["hasBadReplica", "the replicas behave differently"],
        ] as const
      ).find(([key]) => [...changes.values()].some((one) => one[key])) ?? [];
    const found: Finding =
      service.mayHideCalls === true && limit.isReached
        ? {
            value: fitted.value,
            basis: "assumed",
            detail: "the waits can be for a call that is missing from the traces",
            alternative: UNLIMITED,
          }
        : fitted.basis === "measured" && change !== undefined
          ? {
              value: fitted.value,
              basis: "assumed",
              detail: change,
              alternative: Math.ceil((fitted.value as number) / 2),
            }
          : fitted;
    const isPoolSize = Array.from(this.#pools.get(service)?.values() ?? []).some(
      (pool) => pool.limit.atLeast === found.value,
    );
    const concurrency: Finding =
      transactional.length > 0 && isPoolSize
        ? {
            value: found.value,
            basis: "assumed",
            detail: "the waits can also be for a pool of that size",
            alternative: UNLIMITED,
          }
        : found;
    findings.set("concurrency", concurrency);
    if (limit.isLifo)
      findings.set("queueDiscipline", measured("lifo", "the latest arrivals were served first"));
    const shedding = this.#shedding.get(service);
    if (shedding?.maxInFlight !== undefined)
      findings.set("queueSize", {
        value: Math.max(0, shedding.maxInFlight - (concurrency.value as number)),
        basis: concurrency.basis === "measured" ? "measured" : "assumed",
        detail: `${pluralize(shedding.rejected, "request")} rejected with ${shedding.maxInFlight} in flight`,
      });
    const limitOf = (endpoint: Endpoint): ServerLimit | undefined =>
      limit.bypassing?.has(endpoint) === true
        ? undefined
        : limit.byEndpoint
          ? limit.byEndpoint.get(endpoint)
          : limit;
    const held = new Map<ServerLimit | undefined, string>();
    for (const endpoint of service.endpoints.values()) {
      const own = limitOf(endpoint);
      if (
        own?.isReached !== true ||
        held.has(own) ||
        (own === limit && own.isLock !== true && !isReleasedEarly(own))
      )
        continue;
      held.set(
        own,
        own === limit
          ? own.isLock === true
            ? LOCK
            : WORKERS
          : `${this.#names.get(endpoint)!}-${own.isLock === true ? "lock" : "workers"}`,
      );
      const evidence =
        own.isLock === true
          ? "requests queued for it, and released it before their first call"
          : "requests queued for it, and those of other endpoints did not";
      sectionOf(findings, "pools").set(held.get(own)!, this.#reachedLimit(own, evidence));
    }
    const hasRisingErrors = shedding !== undefined && shedding.maxInFlight === undefined;
    const sent = callsOf(requests);
    const queues = requests.some(({ queuedUs }) => queuedUs > 0) || concurrency.basis !== "assumed";
    if (queues && requests.some(isSynchronous))
      findings.set("cancellable", {
        value: false,
        basis: "assumed",
        detail: "abandoned requests run to completion",
      });
    for (const pool of this.#pools.get(service)?.values() ?? [])
      sectionOf(findings, "pools").set(
        pool.name,
        replicas.value !== 1 && this.#hasWaits(service, limit)
          ? this.#possiblySharedPool(service, pool, replicas.value as number)
          : this.#reachedLimit(pool.limit),
      );
    if (sent.some(({ topic }) => topic !== undefined))
      findings.set("policy", {
        value: { timeout: longTimeoutOf(0) },
        basis: "assumed",
        detail: "for publishing",
      });
    const ownPolicies = new Map<Endpoint, unknown>();
    for (const [target, calls] of Map.groupBy(
      sent.filter(isSynchronous),
      ({ endpoint }) => endpoint.service,
    )) {
      const stricter = findStricterPolicies(calls, this.#graph.toleranceUs);
      const others = calls.filter(({ endpoint }) => !stricter.has(endpoint));
      const shared = this.#policyOf(others.length > 0 ? others : calls);
      for (const [endpoint, own] of stricter)
        ownPolicies.set(endpoint, { ...asRecord(valueOf(shared)), ...asRecord(valueOf(own)) });
      const protection = shared instanceof Map ? findProtection(requests, calls) : undefined;
      if (protection !== undefined) {
        (shared as Findings).set(protection.key, protection.finding);
        this.#graph.notes.push(`The calls from ${labelOf(service)} to ${labelOf(target)} ${protection.note}`);
      }
      sectionOf(findings, "policies").set(this.#names.get(target)!, shared);
      this.#callers
        .get(target)!
        .set(this.#names.get(service)!, policyBoundsOf(calls, this.#graph.toleranceUs));
    }
    const context = {
      toleranceUs: this.#graph.toleranceUs,
      loss: 0.005,
      weightOf: this.#load.weightOf,
      delayed: this.#waits.delayed,
      transactions: new Map(
        [...(this.#pools.get(service) ?? [])]
          .filter(([, pool]) => pool.limit.isTransaction === true)
          .map(([target, { name }]) => [target, name]),
      ),
      targetOf: (call: Request): Target =>
        call.topic === undefined && ownPolicies.has(call.endpoint)
          ? { ...this.#targetOf(call), policy: ownPolicies.get(call.endpoint) }
          : this.#targetOf(call),
    };
    for (const endpoint of service.endpoints.values()) {
      const queue = limitOf(endpoint);
      const pool = held.get(queue);
      const isLock = queue?.isLock === true;
      const offsetUs = queue?.releaseOffsetUs ?? 0;
      const timed = endpoint.requests.filter((one) => limit.overlong?.has(one) !== true);
      const { requests: holding, removedUs } =
        offsetUs < 0 ? withoutOuterWork(timed, -offsetUs) : { requests: timed, removedUs: 0 };
      const { steps, evidence, caveats } = inferSteps(
        { ...endpoint, requests: holding },
        { ...context, held: isLock ? { pool: pool! } : undefined },
      );
      if (offsetUs > 0) steps.push({ serviceTime: formatMeasured(offsetUs) });
      const body: Step[] = pool === undefined || isLock ? steps : [{ pool, steps }];
      if (removedUs > 0) body.push({ serviceTime: formatMeasured(removedUs) });
      const readOnly = readOnlyOf(endpoint);
      const single = body.length === 1 && typeof body[0] !== "string" ? body[0] : undefined;
      const value = readOnly === undefined ? (single ?? body) : { readOnly, ...(single ?? { steps: body }) };
      const noted = [
        ...(hasRisingErrors || changes.get(endpoint)!.hasLoadErrors ? [RISING_ERRORS] : []),
        ...(changes.get(endpoint)!.work ? [CHANGED_WORK] : []),
        ...(changes.get(endpoint)!.errors && !hasRisingErrors ? [CHANGED_ERRORS] : []),
        ...(changes.get(endpoint)!.calls ? [CHANGED_CALLS] : []),
        ...(changes.get(endpoint)!.hasRegularCalls ? [REGULAR_CALLS] : []),
        ...(changes.get(endpoint)!.isShared ? [SHARED_WAITS] : []),
        ...(changes.get(endpoint)!.hasBadReplica ? [BAD_REPLICA] : []),
        ...(hasHiddenWaits ? [HIDDEN_WAITS] : []),
        ...(service.mayHideCalls === true ? [HIDDEN_CALLS] : []),
        ...(transactional.includes(endpoint) ? [TRANSACTION] : []),
        ...(bypassesSlots(limit, endpoint) ? [BYPASS] : []),
        ...(lateEndsOf(endpoint).length > 0 ? [LATE_ENDS] : []),
        ...(hasOutliers(timed) ? [OUTLIERS] : []),
        ...(this.#load.truncated.has(endpoint)
          ? [`${UNFINISHED}, so the capacity can be too high; record for longer`]
          : []),
        ...(queue !== limit && queue?.isLifo === true
          ? ["its pool serves the oldest request first, not the latest"]
          : []),
        ...caveats,
      ];
      const doubt = this.#doubtAboutWork(endpoint, queue ?? limit);
      const own = doubt === undefined ? noted : [doubt, ...noted];
      sectionOf(findings, "endpoints").set(
        this.#names.get(endpoint)!,
        own.length === 0
          ? measured(value, evidence)
          : { value, basis: "assumed", detail: `fitted to ${evidence}, but ${own.join(", and ")}` },
      );
      for (const caveat of noted)
        addToGroup(this.#caveats, caveat, `${this.#names.get(service)!}.${this.#names.get(endpoint)!}`);
    }
    return findings;
  }

  /** Returns the size of a pool that leaves waits unexplained. A limit that all replicas share looks like that. */
  #possiblySharedPool(
    service: Service,
    { name, limit: { atLeast } }: { name: string; limit: ReachedLimit },
    replicas: number,
  ): Finding {
    const pools = this.#pools.get(service)!;
    const calls = callsOf(requestsOf(service))
      .filter((call) => isSynchronous(call) && pools.get(call.endpoint.service)?.name === name)
      .flatMap(attemptsOf)
      .sort((a, b) => a.sentUs - b.sentUs);
    const peak = peakOverlap(
      calls.map(({ sentUs }) => sentUs),
      calls.map(({ receivedUs }) => receivedUs),
      this.#graph.toleranceUs,
    );
    const share = Math.ceil(atLeast / replicas);
    const [value, other] = peak <= atLeast ? [share, atLeast] : [atLeast, share];
    this.#graph.notes.push(
      `The replicas of ${labelOf(service)} ${peak <= atLeast ? "appear to" : "may"} share one limit of ${atLeast} for the calls to ${name}, as with a distributed lock. The scenario has a pool in each replica, which allows ${value * replicas} in total. To model a shared limit, set the \`concurrency\` of the callee.`,
    );
    return {
      value,
      basis: "assumed",
      detail: `the replicas may share one limit of ${atLeast}`,
      alternative: other === value ? value + 1 : other,
    };
  }

  /** Returns whether requests often make one call after another through the same pool. */
  #mayHoldConnection({ service, requests }: Endpoint): boolean {
    if (!this.#pools.has(service)) return false;
    const reusing = requests.filter(({ calls }) => {
      const pooled = calls.filter((call) => isSynchronous(call) && this.#poolOfCall(call) !== undefined);
      return [...Map.groupBy(pooled, (call) => this.#poolOfCall(call)).values()].some(
        (own) => own.length > 1 && own.at(-1)!.sentUs >= own[0]!.receivedUs,
      );
    });
    return 10 * reusing.length > requests.length;
  }

  /** Returns why the service times behind a limit are not measured, if they are not. */
  #doubtAboutWork(
    endpoint: Endpoint,
    { hasContention, isReached, isExact, highest, releaseOffsetUs, rival }: ServerLimit,
  ): string | undefined {
    if (hasContention || this.#waiting.has(endpoint)) return "the service times include waits";
    if (releaseOffsetUs !== undefined || rival !== undefined)
      return "the time for which a request holds its slot is uncertain";
    if (this.#load.isSampled) return "a sample can hide waits in the service times";
    return isReached && !isExact && highest === undefined
      ? "the service times are longer if the limit is higher"
      : undefined;
  }

  #policyOf(calls: readonly Request[]): Finding | Findings {
    return inferPolicy(calls, this.#graph.toleranceUs) ?? unknownPolicyOf(minTimeoutOf(calls));
  }

  /** Returns the pool from which a call takes a connection of its own. */
  #poolOfCall({ endpoint, caller }: Request): string | undefined {
    const pool = this.#pools.get(caller!.endpoint.service)?.get(endpoint.service);
    return pool?.limit.isTransaction === true ? undefined : pool?.name;
  }

  #targetOf(call: Request): Target {
    const { endpoint, topic } = call;
    if (topic !== undefined) {
      if (!this.#queues.has(endpoint))
        this.#queues.set(
          endpoint,
          this.#systemNames.claimSystem(`${topic || this.#names.get(endpoint.service)!}-queue`),
        );
      return { call: this.#queues.get(endpoint)! };
    }
    const pool = this.#poolOfCall(call);
    return { call: this.#pathOf(endpoint), ...(pool !== undefined && { pool }) };
  }

  /** Adds a client group for each service that receives requests from outside, and returns their total rate. */
  #addClients(): number {
    const groups = Map.groupBy(this.#load.entries, ({ endpoint }) => endpoint.service);
    let total = 0;
    for (const [service, entries] of groups) {
      const isTraced = this.#clients.has(service);
      const sentBy = (some: readonly Request[]): readonly Request[] => (isTraced ? callsOf(some) : some);
      const [requests, inPeriod] = [sentBy(entries), sentBy(this.#load.typicalOf(entries))];
      const typical = inPeriod.length > 0 ? inPeriod : requests;
      const target = requests[0]!.endpoint.service;
      const name = isTraced
        ? this.#names.get(service)!
        : this.#systemNames.claimSystem(groups.size === 1 ? "users" : `${this.#names.get(service)!}-users`);
      const { perSecond, ...rate } = this.#load.rateOf(entries);
      const offered = Number((this.#loadScale * perSecond).toPrecision(3));
      total += offered;
      const shares = Array.from(
        Map.groupBy(typical, ({ endpoint }) => endpoint),
        ([endpoint, own]) => ({
          endpoint,
          weight: sum(own.map(this.#load.weightOf)),
        }),
      );
      const all = sum(shares.map(({ weight }) => weight));
      const mix = shares.map(({ endpoint, weight }) => [
        this.#names.get(endpoint)!,
        Number(((100 * weight) / all).toPrecision(3)),
      ]);
      const group = sectionOf(sectionOf(this.#settings, "clients"), name);
      group.set("calls", {
        value: mix.length === 1 ? this.#pathOf(shares[0]!.endpoint) : this.#names.get(target)!,
      });
      const found: Finding =
        this.#loadScale === 1
          ? rate
          : {
              value: `${offered}/s`,
              basis: "assumed",
              detail: `a closed loop saturated the system at ${perSecond}/s`,
            };
      group.set("rate", {
        ...found,
        ...(found.basis !== "measured" && {
          alternative: `${2 * offered}/s`,
          effect: `its share of every utilization doubles; the traces give only ${found.basis === "assumed" ? "an estimate" : "a lower bound"}`,
        }),
      });
      const doubt =
        mix.length > 1 && hasChangingMix(typical)
          ? "the average; it changes during the recording"
          : typical.some(({ endpoint }) => this.#load.truncated.has(endpoint))
            ? UNFINISHED
            : this.#load.weightDoubt;
      if (mix.length > 1)
        group.set("mix", {
          ...measured(Object.fromEntries(mix), `percent of ${groupDigits(typical.length)}`),
          ...(doubt !== undefined && { basis: "assumed", detail: doubt }),
        });
      group.set(
        "policy",
        isTraced
          ? this.#policyOf(requests)
          : unknownPolicyOf(minTimeoutOf(requests.filter(({ outage }) => outage === undefined)), false),
      );
      this.#callers.get(target)!.set(name, policyBoundsOf(requests, this.#graph.toleranceUs));
    }
    return total;
  }

  /** The time of a call outside its server span is spent on the network. Without both spans, it is part of the work. */
  #addNetwork(): void {
    const edges = this.#services.flatMap((service) =>
      Array.from(attemptsByCaller(service), ([caller, attempts]) => {
        const timed = attempts.filter(
          (call) => hasBothSpans(call) && call.outcome === "ok" && call.outage === undefined,
        );
        const times = sortedOf(timed.map((call) => Math.max(0, overheadOf(call, this.#waits)) / 2));
        // A few pauses of a process would dominate the mean.
        const us =
          times.length === 0 ? 0 : mean(Array.from(times.subarray(0, Math.ceil(0.99 * times.length))));
        const changes = hasChangingOverhead(timed, this.#waits, this.#graph.toleranceUs);
        return { caller: this.#names.get(caller)!, callee: this.#names.get(service)!, us, changes };
      }),
    );
    const links = [
      ...Map.groupBy(
        edges.filter(({ us }) => us >= 1),
        ({ caller, us }) => `${caller} ${us.toPrecision(2)}`,
      ).values(),
    ].map((same) => ({
      between: [same[0]!.caller, same.length === 1 ? same[0]!.callee : same.map(({ callee }) => callee)],
      latency: formatMeasured(Number(same[0]!.us.toPrecision(2))),
    }));
    const network = sectionOf(this.#settings, "network");
    network.set("latency", {
      value: 0,
      basis: "assumed",
      detail: "where a call has only one span, its time counts as work",
    });
    const changing = edges.flatMap(({ caller, callee, changes }) =>
      changes ? `${caller} to ${callee}` : [],
    );
    const doubt =
      this.#waitedFor.size > 0
        ? "the time between client and server spans includes waits"
        : changing.length > 0 &&
          `averages; the latency from ${formatList(changing)} changes during the recording`;
    if (links.length > 0)
      network.set(
        "links",
        doubt === false
          ? measured(links, "half of the time between client and server spans")
          : { value: links, basis: "assumed", detail: doubt },
      );
  }

  #latencyOf(endpoint: Endpoint): MeasuredLatency[] {
    const { fromUs, toUs, weightOf } = this.#load;
    const calm = endpoint.requests.filter(({ source, outage }) => source !== "lost" && outage === undefined);
    const recorded = calm.filter(({ startUs }) => startUs >= fromUs && startUs <= toUs);
    const requests = recorded.length > 0 ? recorded : calm;
    const hasPool = ({ caller }: Request): boolean =>
      this.#pools.get(caller!.endpoint.service)?.has(endpoint.service) === true;
    const waitOf = (request: Request): number =>
      isSynchronous(request) && hasPool(request) ? 0 : (this.#waits.insideUs.get(request) ?? 0);
    const succeeded = requests.filter(({ hasFailed }) => !hasFailed);
    const times = sortedOf(succeeded.map((request) => request.endUs - request.startUs + waitOf(request)));
    if (requests.length === 0) return [];
    const isCensored = succeeded.filter(endsAtTimeout).length > 0.01 * times.length;
    return [
      {
        service: this.#names.get(endpoint.service)!,
        endpoint: this.#names.get(endpoint)!,
        requests: requests.length,
        p50Us: times.length === 0 ? undefined : percentile(times, 0.5),
        p99Us: isCensored || times.length === 0 ? undefined : percentile(times, 0.99),
        errorRate: 1 - sum(succeeded.map(weightOf)) / sum(requests.map(weightOf)),
        goodput:
          recorded.length > 0
            ? this.#loadScale * this.#load.throughputOf(succeeded.filter(({ endUs }) => endUs <= toUs))
            : 0,
      },
    ];
  }
}
