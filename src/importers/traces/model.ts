/** Turns a call graph into the settings of a scenario. */
import {
  addToGroup,
  asRecord,
  formatList,
  groupBy,
  groupDigits,
  mean,
  percentile,
  pluralize,
  sum,
} from "../../base/index.ts";
import { formatMeasured } from "./distribution.ts";
import { inferLoad, type Load } from "./load.ts";
import { Namespace } from "./names.ts";
import {
  attemptsOf,
  findStricterPolicies,
  inferPolicy,
  longTimeoutOf,
  slowestOf,
  sortedOf,
  unknownPolicyOf,
} from "./policies.ts";
import {
  findLimitBeforeSpans,
  findPool,
  findServerLimit,
  hasBothSpans,
  overheadOf,
  type CallWaits,
  type ReachedLimit,
  type ServerLimit,
} from "./queueing.ts";
import { attemptsByCaller, isSynchronous, refineCalls } from "./refine-calls.ts";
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
import { inferSteps, type Target } from "./steps.ts";

/** The latency of an endpoint's successful requests in the recording that gives the load. */
export interface MeasuredLatency {
  readonly service: string;
  readonly endpoint: string;
  readonly requests: number;
  readonly p50Us: number;
  /** Undefined if callers abandoned over 1% of the requests, whose spans may then have ended early. */
  readonly p99Us: number | undefined;
  /** The fraction of all its requests that failed. */
  readonly errorRate: number;
  /** Its successful requests per second, scaled up if the traces are a sample. 0 if it is not known. */
  readonly goodput: number;
}

export interface ImportedService {
  readonly name: string;
  /** Its name in the traces. */
  readonly label: string;
  /** Whether its spans say which replica served them. */
  readonly hasInstances: boolean;
  /** The services and client groups that call it. */
  readonly callers: readonly string[];
}

export interface Model {
  /** The sections `services`, `clients`, `network` and `run`. */
  readonly settings: Findings;
  readonly services: readonly ImportedService[];
  readonly latencies: readonly MeasuredLatency[];
  /** Whether the recorded requests were evenly spaced. The scenario's are not. */
  readonly isEvenlySpaced: boolean;
  /** The requests per second that all services receive together. */
  readonly callsPerSecond: number;
}

/** The `concurrency` of a service whose limit the traces do not show. */
export const UNLIMITED = 10_000;
/** The name of the pool that stands for a lock. Other pools are named after services. */
const LOCK = "entry-lock";
const RISING_ERRORS = "the error rate is constant, although requests are rejected more often under load";
/** A run has about this many requests, within these durations. */
const [RUN_REQUESTS, MIN_RUN_S, MAX_RUN_S] = [5_000, 20, 120];

/**
 * Infers the system behind a call graph, and adds to the graph's notes.
 *
 * @param samplingRate - The fraction of requests that were traced, if the user states it.
 */
export function inferModel(graph: CallGraph, samplingRate: number | undefined): Model {
  const shedding = refineCalls(graph);
  return new ModelBuilder(graph, inferLoad(graph, samplingRate), shedding).build();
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

class ModelBuilder {
  readonly #graph: CallGraph;
  readonly #load: Load;
  readonly #shedding: ReadonlyMap<Service, Shedding>;
  readonly #clients: ReadonlySet<Service>;
  readonly #services: readonly Service[];
  readonly #systemNames = new Namespace();
  readonly #names = new Map<Service | Endpoint, string>();
  readonly #settings: Findings = new Map();
  readonly #waits: CallWaits = { insideUs: new Map(), delayed: new Set() };
  /** The size of each pool, by caller and then by the service that it connects to. */
  readonly #pools = new Map<Service, Map<Service, Finding>>();
  /** The name of the queue in front of each endpoint that is called asynchronously. */
  readonly #queues = new Map<Endpoint, string>();
  readonly #callers = new Map<Service, string[]>();
  /** The endpoints whose steps are approximate, by the reason. */
  readonly #caveats = new Map<string, string[]>();

  constructor(graph: CallGraph, load: Load, shedding: ReadonlyMap<Service, Shedding>) {
    this.#shedding = shedding;
    this.#graph = graph;
    this.#load = load;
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
      this.#callers.set(service, []);
      const own = new Namespace();
      for (const endpoint of service.endpoints.values())
        this.#names.set(endpoint, own.claimEndpoint(endpoint.words));
    }
  }

  build(): Model {
    const limits = this.#findLimits();
    const contended = this.#services.filter((_, at) => limits[at]!.hasContention).map(labelOf);
    if (contended.length > 0)
      this.#graph.notes.push(
        `Requests are slower when others are in flight, but no limit explains all of it, in ${formatList(contended)}. The cause can be a shared CPU, a lock, a slow period, replicas without instance IDs, or traces that are a sample (see \`--sampling-rate\`). Their service times include these waits, and their capacity is uncertain.`,
      );
    const section = sectionOf(this.#settings, "services");
    for (const [at, service] of this.#services.entries())
      section.set(this.#names.get(service)!, this.#serviceOf(service, limits[at]!));
    for (const [caveat, endpoints] of this.#caveats)
      this.#graph.notes.push(`The steps of ${formatList(endpoints)} are approximate: ${caveat}.`);
    for (const [endpoint, name] of this.#queues)
      section.set(name, {
        value: { program: "queue", consumer: this.#pathOf(endpoint), prefetch: UNLIMITED, maxDeliveries: 1 },
        basis: "assumed",
        detail: "only the consumer limits the rate, and a failed message is not redelivered",
      });
    const perSecond = this.#addClients();
    this.#addNetwork();
    const seconds = Math.min(MAX_RUN_S, Math.max(MIN_RUN_S, 10 * Math.ceil(RUN_REQUESTS / perSecond / 10)));
    this.#settings.set("run", { value: { until: `${seconds}s`, record: "metrics" } });
    const services = this.#services.map((service) => ({
      name: this.#names.get(service)!,
      label: labelOf(service),
      hasInstances:
        new Set(
          requestsOf(service)
            .map(({ instance }) => instance)
            .filter((one) => one >= 0),
        ).size > 1,
      callers: this.#callers.get(service)!,
    }));
    const latencies = endpointsOf(this.#services).flatMap((endpoint) => this.#latencyOf(endpoint));
    const { entries, isEvenlySpaced } = this.#load;
    const callsPerSecond =
      (perSecond * sum(endpointsOf(this.#services).map(({ requests }) => requests.length))) / entries.length;
    return { settings: this.#settings, services, latencies, isEvenlySpaced, callsPerSecond };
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
    const beforeSpans = this.#services.map((service, at) => {
      // The wait of a single caller can be for its pool or for the service. The two limits act alike, so the service gets it.
      const limit = inSpans[at]!.isReached
        ? undefined
        : findLimitBeforeSpans(requestsOf(service), this.#waits, toleranceUs);
      if (limit?.isReached === true) return limit;
      for (const [caller, attempts] of attemptsByCaller(service)) {
        const pool = this.#clients.has(caller) ? undefined : findPool(attempts, this.#waits, toleranceUs);
        if (pool === undefined) continue;
        if (!this.#pools.has(caller)) this.#pools.set(caller, new Map());
        this.#pools.get(caller)!.set(service, this.#reachedLimit(pool));
      }
      return undefined;
    });
    // A wait for a pool before the first call looks like a wait for a slot, until the pool is known.
    return this.#services.map((service, at) => {
      const limit = beforeSpans[at] ?? (this.#pools.has(service) ? inSpansOf(service) : inSpans[at]!);
      // Without requests whose order is known, no wait can be found.
      const requests = requestsOf(service);
      const isUnknown = requests.filter(({ isMistimed }) => isMistimed).length > 0.9 * requests.length;
      return isUnknown && !limit.isReached ? { ...limit, hasContention: true } : limit;
    });
  }

  #concurrencyOf(service: Service, limit: ServerLimit): Finding {
    const requests = requestsOf(service);
    if (limit.isReached && limit.isLock !== true) return this.#reachedLimit(limit);
    const maxInFlight = this.#shedding.get(service)?.maxInFlight;
    const neededOf = (): number => Math.max(1, this.#neededSlots(requests, limit));
    if (limit.hasContention || limit.isLock === true)
      return {
        value: maxInFlight ?? Math.max(UNLIMITED, 2 * neededOf()),
        basis: "assumed",
        detail: `${limit.isLock === true ? "the waits for the lock" : "unexplained waits"} hide any limit`,
        alternative: Math.min(maxInFlight ?? Infinity, neededOf()),
      };
    if (maxInFlight !== undefined && limit.atLeast >= maxInFlight)
      return this.#reachedLimit({ atLeast: maxInFlight, isExact: true }, "further requests were rejected");
    return {
      value: maxInFlight ?? Math.max(UNLIMITED, 2 * limit.atLeast),
      basis: "assumed",
      detail: `no limit was reached; lower bound ${limit.atLeast}`,
      // A sample shows fewer requests in flight than there were.
      alternative: this.#load.isSampled ? Math.max(limit.atLeast, neededOf()) : limit.atLeast,
    };
  }

  /** Returns the slots per replica that carry the recorded load with some headroom, by Little's law. */
  #neededSlots(requests: readonly Request[], { isLock }: ServerLimit): number {
    const { ratePerRequest, isSampled, fromUs, toUs } = this.#load;
    const own = requests.filter(({ startUs }) => startUs >= fromUs && startUs <= toUs);
    // A request keeps its slot while it waits for a lock.
    const busyUs = sum(
      own.map(({ startUs, endUs, queuedUs }) => endUs - startUs - (isLock === true ? 0 : queuedUs)),
    );
    const inFlight = (ratePerRequest * busyUs) / 1e6 / (replicasOf(requests).value as number);
    return Math.ceil((isSampled ? 1.2 : 1.05) * inFlight);
  }

  #reachedLimit(
    { atLeast, isExact, hasContention }: ReachedLimit,
    evidence = "requests queued for it",
  ): Finding {
    if (isExact && !this.#load.isSampled) return measured(atLeast, evidence);
    const alternative = Math.ceil(1.5 * atLeast);
    if (hasContention === true && !this.#load.isSampled)
      return {
        value: atLeast,
        basis: "assumed",
        detail: "it explains only a part of the waits",
        alternative,
      };
    const detail = this.#load.isSampled
      ? "the traces are a sample"
      : "requests queued, but a higher limit fits too";
    return { value: atLeast, basis: "lower bound", detail, alternative };
  }

  #serviceOf(service: Service, limit: ServerLimit): Findings {
    const requests = requestsOf(service);
    const findings: Findings = new Map();
    const replicas = replicasOf(requests);
    if (replicas.value !== 1 || replicas.basis !== "measured") findings.set("replicas", replicas);
    const concurrency = this.#concurrencyOf(service, limit);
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
    if (limit.isLock === true)
      sectionOf(findings, "pools").set(
        LOCK,
        this.#reachedLimit(limit, "requests queued for it, and released it before their first call"),
      );
    const doubt = this.#doubtAboutWork(limit);
    const hasRisingErrors = shedding !== undefined && shedding.maxInFlight === undefined;
    const sent = callsOf(requests);
    const queues = requests.some(({ queuedUs }) => queuedUs > 0) || concurrency.basis !== "assumed";
    if (queues && requests.some(isSynchronous))
      findings.set("cancellable", {
        value: false,
        basis: "assumed",
        detail: "abandoned requests run to completion",
      });
    for (const [target, size] of this.#pools.get(service) ?? [])
      sectionOf(findings, "pools").set(this.#names.get(target)!, size);
    if (sent.some(({ topic }) => topic !== undefined))
      findings.set("policy", {
        value: { timeout: longTimeoutOf(0) },
        basis: "assumed",
        detail: "for publishing",
      });
    const ownPolicies = new Map<Endpoint, unknown>();
    for (const [target, calls] of groupBy(sent.filter(isSynchronous), ({ endpoint }) => endpoint.service)) {
      const stricter = findStricterPolicies(calls, this.#graph.toleranceUs);
      const others = calls.filter(({ endpoint }) => !stricter.has(endpoint));
      const shared = this.#policyOf(others.length > 0 ? others : calls);
      for (const [endpoint, own] of stricter)
        ownPolicies.set(endpoint, { ...asRecord(valueOf(shared)), ...asRecord(valueOf(own)) });
      sectionOf(findings, "policies").set(this.#names.get(target)!, shared);
      this.#callers.get(target)!.push(this.#names.get(service)!);
    }
    const context = {
      toleranceUs: this.#graph.toleranceUs,
      loss: 0.005,
      delayed: this.#waits.delayed,
      held: limit.isLock === true ? { pool: LOCK } : undefined,
      targetOf: (call: Request): Target =>
        call.topic === undefined && ownPolicies.has(call.endpoint)
          ? { ...this.#targetOf(call), policy: ownPolicies.get(call.endpoint) }
          : this.#targetOf(call),
    };
    for (const endpoint of service.endpoints.values()) {
      const { steps, samples, caveats } = inferSteps(endpoint, context);
      const value = steps.length === 1 && typeof steps[0] !== "string" ? steps[0] : steps;
      const noted = hasRisingErrors ? [RISING_ERRORS, ...caveats] : caveats;
      const own = doubt === undefined ? noted : [doubt, ...noted];
      const evidence = pluralize(samples, "request");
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

  /** Returns why the service times behind a limit are not measured, if they are not. */
  #doubtAboutWork({ hasContention, isReached, isExact }: ServerLimit): string | undefined {
    if (hasContention) return "the service times include waits";
    if (this.#load.isSampled) return "a sample can hide waits in the service times";
    return isReached && !isExact ? "the service times are longer if the limit is higher" : undefined;
  }

  #policyOf(calls: readonly Request[]): Finding | Findings {
    return inferPolicy(calls, this.#graph.toleranceUs) ?? unknownPolicyOf(slowestOf(calls));
  }

  #targetOf({ endpoint, topic, caller }: Request): Target {
    if (topic !== undefined) {
      if (!this.#queues.has(endpoint))
        this.#queues.set(
          endpoint,
          this.#systemNames.claimSystem(`${topic || this.#names.get(endpoint.service)!}-queue`),
        );
      return { call: this.#queues.get(endpoint)! };
    }
    const hasPool = this.#pools.get(caller!.endpoint.service)?.has(endpoint.service) === true;
    return { call: this.#pathOf(endpoint), ...(hasPool && { pool: this.#names.get(endpoint.service)! }) };
  }

  /** Adds a client group for each service that receives requests from outside, and returns their total rate. */
  #addClients(): number {
    const groups = groupBy(this.#load.entries, ({ endpoint }) => endpoint.service);
    let total = 0;
    for (const [service, entries] of groups) {
      const isTraced = this.#clients.has(service);
      const requests = isTraced ? entries.flatMap(({ calls }) => calls) : entries;
      const target = requests[0]!.endpoint.service;
      const name = isTraced
        ? this.#names.get(service)!
        : this.#systemNames.claimSystem(groups.size === 1 ? "users" : `${this.#names.get(service)!}-users`);
      const { perSecond, ...rate } = this.#load.rateOf(entries);
      total += perSecond;
      const shares = Array.from(
        groupBy(requests, ({ endpoint }) => endpoint),
        ([endpoint, own]) => ({
          endpoint,
          weight: sum(own.map((request) => this.#load.weightOf(request.caller ?? request))),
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
      group.set("rate", rate);
      if (mix.length > 1)
        group.set("mix", measured(Object.fromEntries(mix), `percent of ${groupDigits(requests.length)}`));
      group.set(
        "policy",
        isTraced
          ? this.#policyOf(requests)
          : unknownPolicyOf(slowestOf(requests.filter(({ outage }) => outage === undefined))),
      );
      this.#callers.get(target)!.push(name);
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
        return { caller: this.#names.get(caller)!, callee: this.#names.get(service)!, us };
      }),
    );
    const links = [
      ...groupBy(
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
    if (links.length > 0)
      network.set("links", measured(links, "half of the time between client and server spans"));
  }

  #latencyOf(endpoint: Endpoint): MeasuredLatency[] {
    const { fromUs, toUs } = this.#load;
    const calm = endpoint.requests.filter(({ source, outage }) => source !== "lost" && outage === undefined);
    const recorded = calm.filter(({ startUs }) => startUs >= fromUs && startUs <= toUs);
    const requests = recorded.length > 0 ? recorded : calm;
    const hasPool = ({ caller }: Request): boolean =>
      this.#pools.get(caller!.endpoint.service)?.has(endpoint.service) === true;
    const waitOf = (request: Request): number =>
      isSynchronous(request) && hasPool(request) ? 0 : (this.#waits.insideUs.get(request) ?? 0);
    const succeeded = requests.filter(({ hasFailed }) => !hasFailed);
    const times = sortedOf(succeeded.map((request) => request.endUs - request.startUs + waitOf(request)));
    if (times.length === 0) return [];
    const isCensored = succeeded.filter(({ outcome }) => outcome === "timeout").length > 0.01 * times.length;
    return [
      {
        service: this.#names.get(endpoint.service)!,
        endpoint: this.#names.get(endpoint)!,
        requests: requests.length,
        p50Us: percentile(times, 0.5),
        p99Us: isCensored ? undefined : percentile(times, 0.99),
        errorRate: 1 - times.length / requests.length,
        goodput: recorded.length > 0 ? succeeded.length * this.#load.ratePerRequest : 0,
      },
    ];
  }
}

/** A process counts as active for this many of its mean gaps before its first request and after its last. */
const IDLE_GAPS = 3;
/** The fraction of requests that must find the same number of active processes for it to be measured. */
const STEADY_REPLICAS = 0.6;

/** Returns the number of processes that most requests found active. Restarts and rollouts add processes, but not replicas. */
function replicasOf(requests: readonly Request[]): Finding {
  const traced = requests.find(({ instance }) => instance >= 0)?.instance;
  if (requests.every(({ instance }) => instance === traced || instance < 0)) return measured(1);
  const processes = groupBy(
    requests.filter(({ instance }) => instance >= 0),
    ({ instance }) => instance,
  );
  const arrivals = Array.from(processes.values(), (own) => sortedOf(own.map(({ startUs }) => startUs)));
  const all = sortedOf(arrivals.flatMap((own) => Array.from(own)));
  const lifetimes = arrivals.map((own) => {
    // Long pauses between recordings do not make a process idle.
    const gapsUs = sortedOf(Array.from(own.subarray(1), (us, at) => us - own[at]!));
    const idleUs = gapsUs.length === 0 ? 0 : (IDLE_GAPS * percentile(gapsUs, 0.5)) / Math.LN2;
    return [own[0]! - idleUs, own.at(-1)! + idleUs] as const;
  });
  const [starts, ends] = [0, 1].map((side) => sortedOf(lifetimes.map((lifetime) => lifetime[side]!)));
  let [started, ended] = [0, 0];
  const counts = all
    .map((us) => {
      while (started < starts!.length && starts![started]! <= us) started++;
      while (ends![ended]! < us) ended++;
      return started - ended;
    })
    .sort();
  const value = percentile(counts, 0.5);
  if (
    counts.filter((count) => count === value).length >= STEADY_REPLICAS * counts.length &&
    counts.length >= 5 * processes.size
  )
    return measured(value, "served requests at the same time");
  const [least, most] = [counts[0]!, counts.at(-1)!];
  return {
    value,
    basis: "assumed",
    detail: `${least === most ? most : `${least} to ${most}`} of ${processes.size} processes were active at a time`,
    alternative: value < most ? most : value < processes.size ? processes.size : Math.min(least, value - 1),
  };
}
