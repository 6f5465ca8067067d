/**
 * Estimates the utilization of every resource without a simulation, from the operational laws (Denning & Buzen 1978):
 * the forced flow law gives each system's load, and the utilization law each resource's utilization.
 */
import { rateAt, sum, type RateCurve } from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import { DEFAULT_POLICY, type CallPolicy } from "../../rpc/index.ts";
import {
  holding,
  inSequence,
  NO_DEMAND,
  scaleDemand,
  type Demand,
  type DemandContext,
  type RequestClass,
  type SystemCall,
} from "../../runtime/index.ts";
import { clientPolicies } from "../../workloads/index.ts";
import { registryUsersOf } from "./discovery.ts";
import { programs } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import {
  clientGroupsOf,
  initialReplicasOf,
  isController,
  sparesOf,
  systemsOf,
  type ClientGroup,
  type System,
} from "./systems.ts";
import { latencyOf, mayOftenExceed, attemptLimitUs, truncate } from "./timeouts.ts";

/** The lowest and highest value. They differ only if the value depends on a cache's hit ratio, batching, timeouts, parallel steps or the replica. */
export type Bounds = readonly [low: number, high: number];

/** The estimate for one resource, over all replicas of its system. */
export interface ResourceEstimate {
  readonly system: string;
  /** Such as `concurrency` or `pool db`. Absent if the system has no load, or no resource whose capacity is known. */
  readonly resource?: string;
  /** The number of slots, cores or connections on the replicas that serve requests. */
  readonly units?: number;
  /** The requests per second that the system receives if no other system holds any back. */
  readonly load: Bounds;
  /** The mean time for which a request holds one unit of the resource, in microseconds. */
  readonly demandUs?: Bounds;
  /** Above 1, the resource is overloaded. Absent, like `demandUs`, if it is unknown. */
  readonly utilization?: Bounds;
  /** Why the utilization of the resource is unknown, as a clause without a final period. */
  readonly whyUnknown?: string;
  /** Whether the resource is held while requests wait for another one, so that queueing there adds to its demand. */
  readonly includesWaiting?: boolean;
  /** Set for a lock that also has shared holders. The demand and the utilization cover only the exclusive ones. */
  readonly isShared?: true;
  /** The means over a run, including its faults and retries. Some resources have no measured utilization. */
  readonly simulated?: { readonly load: number; readonly utilization?: number };
}

export interface CapacityEstimate {
  /** In the order of the systems in the scenario. */
  readonly resources: readonly ResourceEstimate[];
  /** The resource with the highest utilization. Absent if there is no load, or if the estimate cannot tell. */
  readonly bottleneck?: ResourceEstimate;
  /** Whether some clients wait for a response before their next request. Their load depends on the latency. */
  readonly hasClosedLoop: boolean;
  /** The settings of the scenario that can change the result, but that the estimate does not account for. */
  readonly omitted: readonly string[];
  /** The run that the simulated values come from. `isComplete` is false if it was stopped before its end. */
  readonly simulated?: { readonly untilUs: number; readonly isComplete: boolean };
}

/** The resource that stands for a node's time for handling events. */
export const CPU = "cpuPerEvent";
const DISK = "disk";
/** With this many keys per partition, the standard deviation of a partition's load is about 6%. */
const MIN_KEYS_PER_PARTITION = 250;

/**
 * Estimates the utilization at the highest configured load of all client groups together. It assumes that requests
 * spread evenly over replicas, never wait in a queue and are never retried.
 */
export function estimateCapacity(scenario: Scenario): CapacityEstimate {
  const omitted = new Set<string>();
  const [best, worst] = [true, false].map((isBest) => new FlowModel(scenario, isBest, omitted).solve());
  const resources = systemsOf(scenario.document)
    .filter((system) => !isController(system))
    .flatMap((system): ResourceEstimate[] => {
      const cases = [best!, worst!].map((flows) => flows.get(system));
      const loaded = cases.filter((flow) => flow !== undefined && flow.load > 0);
      const boundsOf = (valueOf: (flow: Flow) => number | undefined, flows = cases): Bounds => {
        const values = flows.map((flow) => (flow && valueOf(flow)) ?? 0);
        return [Math.min(...values), Math.max(...values)];
      };
      const common = { system: nameOf(system), load: boundsOf(({ load }) => load * 1e6) };
      if (loaded.length === 0) return [common];
      const used = new Map(loaded.flatMap((flow) => Array.from(flow!.resources)));
      const rows = Array.from(used, ([resource, { units, includesWaiting, isShared }]): ResourceEstimate => {
        const utilization = boundsOf(({ resources: own }) => own.get(resource)?.utilization);
        if (utilization[1] === Infinity)
          return {
            ...common,
            resource,
            units,
            whyUnknown:
              units === 0
                ? "not even one request fits"
                : "requests hold it for a time whose mean is infinite",
          };
        const demandUs = boundsOf(
          ({ load, resources: own }) => (own.get(resource)?.busy ?? 0) / load,
          loaded,
        );
        return {
          ...common,
          resource,
          units,
          includesWaiting,
          ...(isShared && { isShared }),
          demandUs,
          utilization,
        };
      });
      rows.push(...unmodeledResources(system).map((row) => ({ ...common, ...row })));
      return rows.length === 0 ? [common] : rows;
    });
  const busiest = busiestOf(worst!);
  const atBest = busiestOf(best!) ?? busiest;
  const hasUnknown = resources.some((one) => one.resource !== undefined && one.utilization === undefined);
  const bottleneck =
    hasUnknown ||
    busiest === undefined ||
    busiest.system !== atBest?.system ||
    busiest.resource !== atBest.resource
      ? undefined
      : resources.find((one) => one.system === nameOf(busiest.system) && one.resource === busiest.resource);
  return {
    resources,
    ...(bottleneck !== undefined && { bottleneck }),
    hasClosedLoop: clientGroupsOf(scenario.document).some(
      (group) => settingsOf(group).thinkTime !== undefined,
    ),
    omitted: Array.from(omitted),
  };
}

/** Returns the limited resources of a system that its program's `demand` does not cover. */
function unmodeledResources(system: System): Pick<ResourceEstimate, "resource" | "units" | "whyUnknown">[] {
  const { program, disk } = system.settings;
  const queue: ReturnType<typeof unmodeledResources> = [];
  if (
    (system.settings.storage ?? disk.iops ?? disk.bandwidth) !== undefined &&
    system.program.disk !== undefined
  )
    queue.push({
      resource: "disk queue",
      units: 1,
      whyUnknown: "its I/O depends on batching, caching and compaction; see the metric disk-utilization",
    });
  if (programs[program]!.demand !== undefined) return queue;
  const usesDisk = system.program.disk !== undefined && meanUs(disk.fsyncLatency) > 0;
  const own = [...(cpuBoundsUs(system)[1] > 0 ? [CPU] : []), ...(usesDisk ? [DISK] : [])].map((resource) => ({
    resource,
    units: 1,
    whyUnknown: `the program "${program}" has no model of the ${resource === CPU ? "events" : "fsyncs"} that a request causes`,
  }));
  return [...own, ...queue];
}

/** Returns the highest rate of a load profile from `fromUs` until just before `untilUs`. */
export function peakRate(curve: RateCurve, fromUs: number, untilUs: number): number {
  return curve.reduce(
    (peak, [timeUs, rate]) => (timeUs > fromUs && timeUs < untilUs ? Math.max(peak, rate) : peak),
    Math.max(rateAt(curve, fromUs), rateAt(curve, untilUs - 1)),
  );
}

const nameOf = ({ name = "cluster" }: System): string => name;

/** The load of a system in requests per microsecond, and the mean number of units of each resource in use. */
interface Flow {
  load: number;
  readonly resources: Map<string, Usage>;
}

interface Usage {
  readonly busy: number;
  readonly units: number;
  readonly utilization: number;
  readonly includesWaiting: boolean;
  readonly isShared: true | undefined;
}

type Flows = ReadonlyMap<System, Flow>;

/** A closed-loop client group at the rate that it would have without queueing. */
interface ClosedLoop {
  readonly arrivals: Arrivals;
  readonly flows: Flows;
  /** The part of `flows` that its responses wait for. */
  readonly awaited: Flows;
}

function utilizationIn(flows: Flows, system: System, resource: string): number {
  return flows.get(system)?.resources.get(resource)?.utilization ?? 0;
}

function busiestOf(flows: Flows): { system: System; resource: string; utilization: number } | undefined {
  return Array.from(flows)
    .flatMap(([system, { resources }]) =>
      Array.from(resources, ([resource, { utilization }]) => ({ system, resource, utilization })),
    )
    .filter(({ utilization }) => utilization > 0)
    .sort((a, b) => b.utilization - a.utilization)[0];
}

/** The settings of a client group that determine its load. Rates are per microsecond. */
interface LoadSettings {
  readonly rate?: number | readonly (readonly [timeUs: number, rate: number])[];
  readonly thinkTime?: Distribution;
  readonly mix?: Readonly<Record<string, number | undefined>>;
  readonly endpointMix?: readonly {
    readonly f: string;
    readonly weight: number;
    readonly endpoint?: string;
  }[];
  readonly target?: string;
  readonly readTarget?: string;
  readonly overrides?: object;
  readonly script?: readonly unknown[];
  readonly maxOperations?: number;
  readonly from?: number;
  readonly until?: number;
  readonly keys?: number | readonly string[];
  readonly keyDistribution?: { readonly kind: string };
}

const settingsOf = ({ workload }: ClientGroup): LoadSettings => workload;

/** The requests of one class to one system. */
interface Visit {
  readonly system: System;
  readonly demand: Demand;
}

type Target = readonly [System, RequestClass];

/** Adds the endpoint that serves a request that names none: the only one, or else the one named after its operation. */
function targetOf(system: System, request: RequestClass): Target {
  const endpoints = system.program.server?.endpoints?.(system.settings.options);
  if (endpoints === undefined || request.endpoint !== undefined) return [system, request];
  return [system, { ...request, endpoint: endpoints.size === 1 ? endpoints.keys().next().value : request.f }];
}

const keyOf = ([{ name }, { f, endpoint, batchSize = 1 }]: Target): string =>
  JSON.stringify([name, f, endpoint, batchSize]);

/** A visit and its rate per microsecond. */
type Arrivals = readonly (readonly [Visit, number])[];

class FlowModel {
  readonly #scenario: Scenario;
  readonly #isBestCase: boolean;
  readonly #omitted: Set<string>;
  readonly #systems: ReadonlyMap<string | undefined, System>;
  /** Callees are finished before their callers. The value is undefined until then. */
  readonly #visits = new Map<string, Visit | undefined>();
  readonly #finished: Visit[] = [];
  /** For each system that can reject requests, the number of concurrent requests that it always admits. */
  readonly #admitted = new Map<System, number>();
  readonly #calls = new Map<System, readonly SystemCall[]>();
  /** The names of the systems that other systems call. */
  readonly #called = new Set<string | undefined>();
  readonly #callees = new Map<Demand["calls"][number]["request"], Visit>();

  constructor(scenario: Scenario, isBestCase: boolean, omitted: Set<string>) {
    this.#scenario = scenario;
    this.#isBestCase = isBestCase;
    this.#omitted = omitted;
    this.#systems = new Map(systemsOf(scenario.document).map((system) => [system.name, system]));
  }

  solve(): Flows {
    const { document } = this.#scenario;
    const { latency: _, reorderDelay: __, links, regions, ...unmodeled } = document.network;
    this.#omit("network", {
      ...unmodeled,
      links: links.length > 0,
      regions: Object.keys(regions).length > 0,
    });
    document.faults.forEach((fault, index) =>
      this.#omit(`faults[${index}]`, {
        load: "load" in fault && !fault.disabled,
        scale: "scale" in fault && !fault.disabled,
        reshard: "reshard" in fault && !fault.disabled,
      }),
    );
    this.#omit("controllers", document.controllers ?? {});
    for (const system of this.#systems.values()) {
      const { demand, calls } = programs[system.settings.program]!;
      for (const { system: callee, sends, use } of calls(system.settings.options))
        if (use === "background")
          this.#omitted.add(`the background calls from ${nameOf(system)} to ${callee}`);
        else if (demand === undefined && sends !== undefined)
          this.#omitted.add(`the requests from ${nameOf(system)} to ${callee}`);
    }
    const groups = clientGroupsOf(document).map((group) => ({ group, arrivals: this.#arrivalsOf(group) }));
    const closed = groups.filter(({ group }) => settingsOf(group).thinkTime !== undefined);
    const population = sum(closed.map(({ group }) => group.count));
    // A rejection returns immediately, so a system that rejects requests does not slow its clients down.
    let waiting = closed
      .map(({ arrivals }): ClosedLoop => ({
        arrivals,
        flows: this.#flowsOf(arrivals),
        awaited: this.#flowsOf(arrivals, false),
      }))
      .filter(({ awaited }) =>
        Array.from(awaited).every(
          ([system, { load }]) => load === 0 || population <= (this.#admitted.get(system) ?? Infinity),
        ),
      );
    const unsettled = new Set(waiting.map(({ arrivals }) => arrivals));
    const settled = groups.flatMap(({ arrivals }) => (unsettled.has(arrivals) ? [] : arrivals));
    // The other closed-loop groups slow down to fit the capacity that is left, starting at the scarcest resource.
    while (waiting.length > 0) {
      const { factor, system, resource } = this.#scarcest(settled, waiting);
      const isSlowed = ({ awaited }: ClosedLoop): boolean =>
        system === undefined || utilizationIn(awaited, system, resource) > 0;
      if (
        system !== undefined &&
        waiting.filter(({ flows }) => utilizationIn(flows, system, resource) > 0).length > 1
      )
        this.#omitted.add(`how closed-loop groups divide the saturated ${resource} of ${nameOf(system)}`);
      for (const { arrivals } of waiting.filter(isSlowed))
        for (const [visit, rate] of arrivals) settled.push([visit, factor * rate]);
      waiting = waiting.filter((one) => !isSlowed(one));
    }
    const flows = this.#flowsOf(settled);
    for (const [system, { resources }] of flows)
      for (const [resource, { utilization }] of resources) {
        const canReject = resource === "rateLimit" || (this.#admitted.get(system) ?? Infinity) < Infinity;
        if (utilization > 1 && canReject && this.#called.has(system.name))
          this.#omitted.add(`the time that callers save when ${nameOf(system)} rejects requests`);
      }
    return flows;
  }

  /**
   * Returns the resource that slows some of `groups` down the most, if any, and the fraction of their load that fits next to
   * `fixed`. A resource slows only the groups that wait for it.
   */
  #scarcest(
    fixed: Arrivals,
    groups: readonly ClosedLoop[],
  ): { factor: number; system?: System; resource: string } {
    const used = this.#flowsOf(fixed);
    let scarcest: { factor: number; system?: System; resource: string } = { factor: 1, resource: "" };
    for (const [system, { resources }] of this.#flowsOf(groups.flatMap(({ arrivals }) => arrivals)))
      for (const [resource, { utilization: total }] of resources) {
        if (total === Infinity) continue;
        const slowed = groups.filter(({ awaited }) => utilizationIn(awaited, system, resource) > 0);
        const utilization = sum(slowed.map(({ flows }) => utilizationIn(flows, system, resource)));
        const left = Math.max(0, 1 - utilizationIn(used, system, resource) - (total - utilization));
        if (left < scarcest.factor * utilization) scarcest = { factor: left / utilization, system, resource };
      }
    return scarcest;
  }

  #arrivalsOf(group: ClientGroup): Arrivals {
    const { rate = 0, thinkTime, mix = {}, endpointMix, maxOperations } = settingsOf(group);
    const { target, readTarget, overrides = {}, script = [], from = 0, until = Infinity } = settingsOf(group);
    const system = this.#systems.get(group.calls)!;
    const operations =
      endpointMix ?? Object.entries(mix).map(([f, weight = 0]) => ({ f, weight, endpoint: undefined }));
    const total = sum(operations.map(({ weight }) => weight));
    const shares = operations.flatMap(({ f, weight, endpoint }) => {
      const kinds =
        f === "update" ? (["read", "write"] as const) : ([f === "read" ? "read" : "write"] as const);
      return weight === 0
        ? []
        : kinds.map((kind) => [this.#visit(system, { f: kind, endpoint }), weight / total] as const);
    });
    const isOnLeader = shares.some(([{ demand }]) => demand.isOnLeader);
    const isUneven = (chosen = "leader-hint"): boolean =>
      system.replicas.length > 1 && chosen !== "leader-hint" && (chosen !== "random" || isOnLeader);
    this.#omit(group.path.join("."), {
      discovery: registryUsersOf(this.#scenario.document).some(({ owner }) => owner === group),
      target: isUneven(target),
      readTarget: isUneven(readTarget),
      overrides: Object.keys(overrides).length > 0,
      maxOperations,
      script: script.length > 0,
    });
    if (from >= Math.min(until, this.#scenario.untilUs)) return [];
    const policies = [clientPolicies(group.workload).group];
    const latencyUs = sum(
      shares.map(
        ([visit, share]) => share * this.#wait(group.name ?? "the workload", visit, policies).latencyUs,
      ),
    );
    // A time with an infinite mean can slow the clients down to any degree.
    const bounded = (us: number): number => (us === Infinity && !this.#isBestCase ? 0 : us);
    // The interactive response time law gives the rate of closed-loop clients.
    const perUs =
      thinkTime !== undefined
        ? group.count / Math.max(1, bounded(meanUs(thinkTime)) + bounded(latencyUs))
        : typeof rate === "number"
          ? rate
          : peakRate(rate, from, Math.min(until, this.#scenario.untilUs));
    return shares.map(([visit, share]) => [visit, share * perUs]);
  }

  get #roundTrip(): Demand {
    return scaleDemand(delay(this.#scenario.document.network.latency), 2);
  }

  /** Returns the demand of waiting for a callee's response, under one of several policies. */
  #wait(caller: string, { system, demand }: Visit, policies: readonly (CallPolicy | undefined)[]): Demand {
    const latency = inSequence([this.#roundTrip, demand]);
    const limitsUs = policies.map((policy) => attemptLimitUs(policy, this.#isBestCase));
    const limitUs = this.#isBestCase ? Math.min(...limitsUs) : Math.max(...limitsUs);
    if (!this.#isBestCase && mayOftenExceed(latency, Math.min(...limitsUs)))
      this.#omitted.add(`the retries and failures after calls from ${caller} to ${nameOf(system)} time out`);
    if (policies.some((policy) => policy?.hedging !== undefined))
      this.#omitted.add(`the hedged calls from ${caller} to ${nameOf(system)}`);
    return { ...NO_DEMAND, ...truncate(latency, limitUs, this.#isBestCase) };
  }

  /** Returns the policies with which a system can call another one while it serves a request. */
  #policiesOf([system, { endpoint }]: Target, callee: string): (CallPolicy | undefined)[] {
    const { program, options } = system.settings;
    if (!this.#calls.has(system)) this.#calls.set(system, programs[program]!.calls(options));
    return this.#calls
      .get(system)!
      .filter(({ system: name, from = endpoint }) => name === callee && from === endpoint)
      .map(
        ({ policy, retriesByDefault }) =>
          (policy as CallPolicy | undefined) ?? (retriesByDefault && DEFAULT_POLICY),
      );
  }

  /** Evaluates a visit after its callees. It uses a stack, because a long chain of services would overflow a recursion. */
  #visit(system: System, request: RequestClass): Visit {
    const first = targetOf(system, request);
    const stack = [first];
    while (stack.length > 0) {
      const target = stack.at(-1)!;
      const key = keyOf(target);
      if (this.#visits.get(key) !== undefined) {
        stack.pop();
        continue;
      }
      this.#visits.set(key, undefined);
      const height = stack.length;
      const visit = { system: target[0], demand: this.#demandOf(target, stack) };
      if (stack.length > height) continue;
      this.#visits.set(key, visit);
      this.#finished.push(visit);
    }
    return this.#visits.get(keyOf(first))!;
  }

  /** Adds the callees that have not been evaluated to `missing`. The result is valid only if there are none. */
  #demandOf([system, request]: Target, missing: Target[]): Demand {
    const { program, options, disk, nodeOptions, managedBy } = system.settings;
    const optionsPath = system.optionsAt.join(".");
    const {
      autoscale,
      versions = {},
      readinessProbe,
      livenessProbe,
    } = (managedBy ?? {}) as Readonly<Record<string, object>>;
    this.#omit(system.path.join("."), {
      nodeOptions: Object.keys(nodeOptions).length > 0,
      autoscale,
      versions: Object.keys(versions).length > 0,
      readinessProbe,
      livenessProbe,
      failures: system.settings.failures,
      storage: system.settings.storage,
    });
    if (sparesOf(system).length > 0)
      this.#omitted.add(`the requests to the replicas of ${nameOf(system)} that start down`);
    const cpuUs = cpuBoundsUs(system)[this.#isBestCase ? 0 : 1];
    const event = (): Demand =>
      holding({ ...NO_DEMAND, latencyUs: cpuUs }, CPU, cpuUs > 0 ? 1 : undefined, cpuUs);
    const followers = runningReplicas(system) - 1;
    // A follower handles the message, and the leader handles the reply.
    const roundUs = followers === 0 ? 0 : this.#roundTrip.latencyUs + 2 * cpuUs;
    const round = (): Demand => ({ ...scaleDemand(event(), followers), latencyUs: roundUs });
    const context: DemandContext = {
      replicas: runningReplicas(system),
      roundTripUs: this.#roundTrip.latencyUs,
      isBestCase: this.#isBestCase,
      rejectsAbove: (inFlight) =>
        void this.#admitted.set(
          system,
          Math.min(inFlight * runningReplicas(system), this.#admitted.get(system) ?? Infinity),
        ),
      event,
      delay,
      unbatchedSync: () => {
        const fsync = delay(disk.fsyncLatency);
        return inSequence([holding(fsync, DISK, fsync.latencyUs > 0 ? 1 : undefined), event()]);
      },
      sync: () => {
        // At best, many writes share an fsync. At worst, a write waits for the one in progress and then for its own.
        const fsync = delay(disk.fsyncLatency);
        return this.#isBestCase
          ? { ...fsync, latencyUs: fsync.latencyUs + cpuUs }
          : inSequence([fsync, fsync, event()]);
      },
      round,
      // At best, many requests share a round. At worst, a request waits for the one in progress and then for its own.
      sharedRound: () =>
        this.#isBestCase ? { ...NO_DEMAND, latencyUs: roundUs } : { ...round(), latencyUs: 2 * roundUs },
      onLeader: (...steps) => ({ ...inSequence(steps), isOnLeader: true }),
      call: (name, sent) => {
        const target = targetOf(this.#systems.get(name)!, sent);
        const callee = this.#visits.get(keyOf(target));
        if (callee === undefined) {
          if (!this.#visits.has(keyOf(target))) missing.push(target);
          else this.#omitted.add(`the cyclic calls from ${system.name!} to ${name}`);
          return NO_DEMAND;
        }
        this.#called.add(name);
        const own = { ...sent };
        this.#callees.set(own, callee);
        return {
          ...inSequence([
            this.#wait(nameOf(system), callee, this.#policiesOf([system, request], name)),
            event(),
          ]),
          calls: [{ system: name, request: own, count: 1 }],
        };
      },
      replicasOf: (name) => runningReplicas(this.#systems.get(name)!),
      sizeOf: (name) => {
        const sized = this.#systems.get(name)!;
        if (sized.program.forwarding?.queueLength === undefined) return runningReplicas(sized);
        this.#omitted.add(`the work of ${system.name!} for each message that waits in ${name}`);
        return 0;
      },
      hasEvenKeys: (partitions) =>
        partitions === 1 ||
        clientGroupsOf(this.#scenario.document)
          .map(settingsOf)
          .every(
            ({ keys = 1, keyDistribution }) =>
              keyDistribution?.kind === "uniform" &&
              (typeof keys === "number" ? keys : keys.length) >= MIN_KEYS_PER_PARTITION * partitions,
          ),
      omit: (unsupported) => this.#omit(optionsPath, unsupported),
      omitEvents: (name) => {
        if (cpuUs > 0) this.#omitted.add(`the CPU time for the ${name} of ${system.name ?? "the cluster"}`);
      },
    };
    const demand = programs[program]!.demand?.(options, request, context);
    if (demand === undefined)
      this.#omitted.add(`the latency and capacity of ${system.name ?? "the cluster"}`);
    return demand === undefined ? NO_DEMAND : { ...demand, ...inSequence([event(), demand]) };
  }

  #flowsOf(arrivals: Arrivals, includesBackground = true): Flows {
    const isIncluded = ({ isBackground }: { isBackground?: true }): boolean =>
      includesBackground || !isBackground;
    const rates = new Map<Visit, number>();
    const add = (visit: Visit, rate: number): void => void rates.set(visit, (rates.get(visit) ?? 0) + rate);
    for (const [visit, rate] of arrivals) add(visit, rate);
    const flows = new Map<System, Flow>();
    for (const visit of this.#finished.toReversed()) {
      const { system, demand } = visit;
      const rate = rates.get(visit) ?? 0;
      const flow = flows.get(system) ?? { load: 0, resources: new Map() };
      flows.set(system, flow);
      flow.load += rate;
      for (const { request, count } of demand.calls.filter(isIncluded))
        add(this.#callees.get(request)!, rate * count);
      const replicas = demand.isOnLeader ? 1 : runningReplicas(system);
      for (const use of demand.uses.filter((one) => one.units < Infinity && isIncluded(one))) {
        const before = flow.resources.get(use.resource);
        const [busy, units] = [(before?.busy ?? 0) + (rate && rate * use.timeUs), use.units * replicas];
        const includesWaiting = use.includesWaiting || before?.includesWaiting === true;
        const isShared = use.isShared ?? before?.isShared;
        flow.resources.set(use.resource, {
          busy,
          units,
          utilization: busy / units,
          includesWaiting,
          isShared,
        });
      }
    }
    return flows;
  }

  #omit(path: string, settings: Readonly<Record<string, unknown>>): void {
    for (const [key, value] of Object.entries(settings)) if (value) this.#omitted.add(`${path}.${key}`);
  }
}

function delay(time: Distribution | undefined): Demand {
  return time === undefined ? NO_DEMAND : { ...NO_DEMAND, ...latencyOf(time) };
}

/** Returns at least 1, so that a system whose replicas all start later still has a finite utilization. */
function runningReplicas(system: System): number {
  return Math.max(1, initialReplicasOf(system).length - sparesOf(system).length);
}

/** Returns the CPU time per event of the fastest and the slowest replica. */
function cpuBoundsUs(system: System): Bounds {
  const { cpuPerEvent } = system.settings;
  if (typeof cpuPerEvent === "number") return [cpuPerEvent, cpuPerEvent];
  const timesUs = initialReplicasOf(system).map((name) =>
    Object.hasOwn(cpuPerEvent, name) ? cpuPerEvent[name]! : 0,
  );
  return [Math.min(...timesUs), Math.max(...timesUs)];
}
