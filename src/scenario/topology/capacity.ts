/**
 * Estimates the utilization of every resource without a simulation, from the operational laws (Denning & Buzen 1978):
 * the forced flow law gives each system's load, and the utilization law each resource's utilization.
 */
import { sum } from "../../base/index.ts";
import { meanUs, type Distribution } from "../../kernel/index.ts";
import { NO_DEMAND, type Demand, type DemandContext, type RequestClass } from "../../runtime/index.ts";
import { programs } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import { clientGroupsOf, sparesOf, systemsOf, type ClientGroup, type System } from "./systems.ts";

/** The lowest and highest value. They differ only if the value depends on the hit ratio of a cache. */
export type Bounds = readonly [low: number, high: number];

/** The estimate for one resource, over all replicas of its system. */
export interface ResourceEstimate {
  readonly system: string;
  /** Such as `concurrency` or `pool db`. Absent if the capacity of the system cannot be estimated. */
  readonly resource?: string;
  /** The requests per second that the system receives if no other system holds any back. */
  readonly load: Bounds;
  /** The mean time for which a request holds one unit of the resource, in microseconds. */
  readonly demandUs?: Bounds;
  /** Above 1, the resource is overloaded. */
  readonly utilization?: Bounds;
}

export interface CapacityEstimate {
  /** In the order of the systems in the scenario. */
  readonly resources: readonly ResourceEstimate[];
  /** The resource with the highest utilization. Absent if there is no load, or if that depends on a hit ratio. */
  readonly bottleneck?: ResourceEstimate;
  /** Whether some clients wait for a response before their next request. Their load is an upper bound. */
  readonly hasClosedLoop: boolean;
  /** The settings of the scenario that can change the result, but that the estimate does not account for. */
  readonly omitted: readonly string[];
}

/**
 * Estimates the utilization at the highest configured load of all client groups together. It assumes that requests
 * spread evenly over replicas, never wait in a queue and are never retried.
 */
export function estimateCapacity(scenario: Scenario): CapacityEstimate {
  const omitted = new Set<string>();
  const [hits, misses] = [true, false].map((isHit) => new FlowModel(scenario, isHit, omitted).solve());
  const resources = systemsOf(scenario.document).flatMap((system): ResourceEstimate[] => {
    const cases = [hits!, misses!].map((flows) => flows.get(system));
    const loaded = cases.filter((flow) => flow !== undefined && flow.load > 0);
    const boundsOf = (valueOf: (flow: Flow) => number | undefined, flows = cases): Bounds => {
      const values = flows.map((flow) => (flow && valueOf(flow)) ?? 0);
      return [Math.min(...values), Math.max(...values)];
    };
    const common = { system: system.name ?? "cluster", load: boundsOf(({ load }) => load * 1e6) };
    const names = new Set(cases.flatMap((flow) => Array.from(flow?.resources.keys() ?? [])));
    return names.size === 0 || loaded.length === 0
      ? [common]
      : Array.from(names, (resource) => ({
          ...common,
          resource,
          demandUs: boundsOf(({ load, resources: own }) => (own.get(resource)?.busy ?? 0) / load, loaded),
          utilization: boundsOf(({ resources: own }) => own.get(resource)?.utilization),
        }));
  });
  const worst = busiestOf(misses!);
  const best = busiestOf(hits!) ?? worst;
  const bottleneck =
    best === undefined || best.system !== worst?.system || best.resource !== worst.resource
      ? undefined
      : resources.find(({ system, resource }) => system === best.system.name && resource === best.resource);
  return {
    resources,
    ...(bottleneck !== undefined && { bottleneck }),
    hasClosedLoop: clientGroupsOf(scenario.document).some(
      (group) => settingsOf(group).thinkTime !== undefined,
    ),
    omitted: Array.from(omitted),
  };
}

/** The load of a system in requests per microsecond, and the mean number of units of each resource in use. */
interface Flow {
  load: number;
  readonly resources: Map<string, { readonly busy: number; readonly utilization: number }>;
}

type Flows = ReadonlyMap<System, Flow>;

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
  readonly maxOperations?: number;
}

const settingsOf = ({ workload }: ClientGroup): LoadSettings => workload;

/** The requests of one class to one system. */
interface Visit {
  readonly system: System;
  readonly demand: Demand;
}

/** A visit and its rate per microsecond. */
type Arrivals = readonly (readonly [Visit, number])[];

class FlowModel {
  readonly #scenario: Scenario;
  readonly #isHit: boolean;
  readonly #omitted: Set<string>;
  readonly #systems: ReadonlyMap<string | undefined, System>;
  /** Callees are finished before their callers. The value is undefined until then. */
  readonly #visits = new Map<string, Visit | undefined>();
  readonly #finished: Visit[] = [];
  readonly #callees = new Map<Demand["calls"][number]["request"], Visit>();

  constructor(scenario: Scenario, isHit: boolean, omitted: Set<string>) {
    this.#scenario = scenario;
    this.#isHit = isHit;
    this.#omitted = omitted;
    this.#systems = new Map(systemsOf(scenario.document).map((system) => [system.name, system]));
  }

  solve(): Flows {
    const { document } = this.#scenario;
    const { links, clients, regions, loss, duplicate } = document.network;
    this.#omit("network", {
      links: links.length > 0,
      clients,
      regions: Object.keys(regions).length > 0,
      loss,
      duplicate,
    });
    const groups = clientGroupsOf(document).map((group) => ({
      arrivals: this.#arrivalsOf(group),
      isClosed: settingsOf(group).thinkTime !== undefined,
    }));
    const [open, closed] = [false, true].map((isClosed) =>
      groups.flatMap((one) => (one.isClosed === isClosed ? one.arrivals : [])),
    );
    const fixed = this.#flowsOf(open!);
    // Closed-loop clients slow down so that they use at most the capacity that the others leave.
    let factor = 1;
    for (const [system, { resources }] of this.#flowsOf(closed!))
      for (const [resource, { utilization }] of resources) {
        const left = Math.max(0, 1 - (fixed.get(system)?.resources.get(resource)?.utilization ?? 0));
        if (utilization > 0) factor = Math.min(factor, left / utilization);
      }
    return this.#flowsOf([...open!, ...closed!.map(([visit, rate]) => [visit, factor * rate] as const)]);
  }

  #arrivalsOf(group: ClientGroup): Arrivals {
    const { rate = 0, thinkTime, mix = {}, endpointMix, target, maxOperations } = settingsOf(group);
    const system = this.#systems.get(group.calls)!;
    const isPinned = system.replicas.length > 1 && target !== "random" && target !== "leader-hint";
    this.#omit(group.path.join("."), { target: isPinned, maxOperations });
    const operations =
      endpointMix ?? Object.entries(mix).map(([f, weight = 0]) => ({ f, weight, endpoint: undefined }));
    const total = sum(operations.map(({ weight }) => weight));
    const shares = operations.flatMap(({ f, weight, endpoint }) => {
      const kinds =
        f === "update" ? (["read", "write"] as const) : ([f === "read" ? "read" : "write"] as const);
      return weight === 0
        ? []
        : kinds.map((kind) => [this.#visit(system, { f: kind, endpoint })!, weight / total] as const);
    });
    const latencyUs = sum(
      shares.map(([{ demand }, share]) => share * (this.#roundTripUs + demand.latencyUs)),
    );
    // The interactive response time law gives the rate of closed-loop clients.
    const perUs =
      thinkTime !== undefined
        ? group.count / Math.max(1, meanUs(thinkTime) + latencyUs)
        : typeof rate === "number"
          ? rate
          : rate.reduce((peak, [, one]) => Math.max(peak, one), 0);
    return shares.map(([visit, share]) => [visit, share * perUs]);
  }

  get #roundTripUs(): number {
    return 2 * meanUs(this.#scenario.document.network.latency);
  }

  /** Returns undefined for a call that closes a cycle. */
  #visit(system: System, request: RequestClass): Visit | undefined {
    const key = JSON.stringify([system.name, request.f, request.endpoint, request.batchSize ?? 1]);
    if (this.#visits.has(key)) return this.#visits.get(key);
    this.#visits.set(key, undefined);
    const { program, options, cpuPerEvent, nodeOptions } = system.settings;
    const path = system.path.join(".");
    this.#omit(path, { cpuPerEvent, nodeOptions: Object.keys(nodeOptions).length > 0 });
    const context: DemandContext = {
      call: (name, sent) => {
        const callee = this.#visit(this.#systems.get(name)!, sent);
        if (callee === undefined) this.#omitted.add(`the cyclic calls from ${system.name!} to ${name}`);
        if (callee === undefined) return NO_DEMAND;
        const own = { ...sent };
        this.#callees.set(own, callee);
        return {
          latencyUs: this.#roundTripUs + callee.demand.latencyUs,
          uses: [],
          calls: [{ system: name, request: own, count: 1 }],
        };
      },
      replicasOf: (name) => runningReplicas(this.#systems.get(name)!),
      isHit: () => this.#isHit,
      omit: (unsupported) => this.#omit(path, unsupported),
    };
    const demand = programs[program]!.demand?.(options, request, context);
    if (demand === undefined)
      this.#omitted.add(`the latency and capacity of ${system.name ?? "the cluster"}`);
    const visit = { system, demand: demand ?? NO_DEMAND };
    this.#visits.set(key, visit);
    this.#finished.push(visit);
    return visit;
  }

  #flowsOf(arrivals: Arrivals): Flows {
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
      for (const { request, count } of demand.calls) add(this.#callees.get(request)!, rate * count);
      for (const { resource, units, timeUs } of demand.uses.filter((one) => one.units < Infinity)) {
        const busy = (flow.resources.get(resource)?.busy ?? 0) + rate * timeUs;
        flow.resources.set(resource, { busy, utilization: busy / (units * runningReplicas(system)) });
      }
    }
    return flows;
  }

  #omit(path: string, settings: Readonly<Record<string, unknown>>): void {
    for (const [key, value] of Object.entries(settings)) if (value) this.#omitted.add(`${path}.${key}`);
  }
}

/** Returns at least 1, so that a system whose replicas all start later still has a finite utilization. */
function runningReplicas(system: System): number {
  return Math.max(1, system.replicas.length - sparesOf(system).length);
}
