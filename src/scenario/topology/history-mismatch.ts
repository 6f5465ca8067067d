/**
 * Determines whether the clients' history describes the data of the stores. A request to an endpoint appears in the
 * history as a read or write of one key, but its steps may use other keys and values, or no store at all.
 */
import { isAlwaysCalled, type SystemCall } from "../../runtime/index.ts";
import type { EndpointMix } from "../../workloads/index.ts";
import { EndpointGraph, formatSite, isAccess, isAsync, type Site } from "./endpoints.ts";
import { callersOf, isStore, systemsBehind, type ClientGroup, type System } from "./systems.ts";

/** A kind of request that clients send. */
interface Request {
  readonly isRead: boolean;
  readonly endpoint: string | undefined;
}

/** The state of a request at one point on its path through the call graph. */
interface Route extends Site {
  /** Whether every successful request of this kind reaches this site. */
  readonly isCertain: boolean;
  /** Describes the first call that replaced the client's operation with another. Undefined if all calls relayed it. */
  readonly change: string | undefined;
}

/**
 * Finds the systems whose clients' history does not describe the stored data, and returns the reason for each. A
 * mismatch also affects every other system whose clients use the same store.
 */
export function findHistoryMismatches(
  systems: readonly System[],
  groups: readonly ClientGroup[],
): ReadonlyMap<string | undefined, string> {
  const mismatches = new Map<string | undefined, string>();
  const graph = new EndpointGraph(systems);
  const dividing = new Set(systems.filter((system) => dividesData(system, graph, systems)));
  if (dividing.size === 0 && systems.every((system) => graph.endpointsOf(system) === undefined))
    return mismatches;
  const entries = systems
    .filter((system) => callersOf(system, groups).length > 0)
    .map((system) => ({ system, reached: [system, ...systemsBehind(system, systems)] }));
  const byStore = new Map<System, string>();
  for (const { system, reached } of entries) {
    if (!reached.some(isStore)) continue;
    const router = reached.find((one) => dividing.has(one));
    if (router === undefined && reached.every((one) => graph.endpointsOf(one) === undefined)) continue;
    const reason =
      router === undefined
        ? describeMismatch(graph, system, callersOf(system, groups).flatMap(requestsOf))
        : `the routes of "${router.name}" lead to systems that can use different data`;
    if (reason === undefined) continue;
    mismatches.set(system.name, `the clients' history does not describe the stored data, because ${reason}`);
    for (const store of reached.filter(isStore)) byStore.set(store, mismatches.get(system.name)!);
  }
  for (const { system, reached } of entries) {
    const shared = reached.find((one) => byStore.has(one));
    if (shared !== undefined && !mismatches.has(system.name))
      mismatches.set(system.name, byStore.get(shared)!);
  }
  return mismatches;
}

/**
 * Returns whether the data that a request uses can depend on its route. It cannot if all destinations relay the request
 * to the same store.
 */
function dividesData(router: System, graph: EndpointGraph, systems: readonly System[]): boolean {
  const callees = graph
    .callsOf(router)
    .flatMap((call) => (call.routesEndpoint === undefined ? [] : graph.system(call.system)!));
  if (callees.length < 2) return false;
  const reached = callees.map((callee) => [callee, ...systemsBehind(callee, systems)]);
  const stores = new Set(reached.flat().filter(isStore));
  const relays = (all: readonly System[]): boolean =>
    all.some(isStore) && all.every((one) => graph.endpointsOf(one) === undefined);
  return stores.size > 1 || (stores.size === 1 && !reached.every(relays));
}

function requestsOf({ kind, workload }: ClientGroup): Request[] {
  if (kind !== "key-value") return [true, false].map((isRead) => ({ isRead, endpoint: undefined }));
  const { rate, thinkTime, mix, endpointMix, script } = workload as {
    readonly rate?: unknown;
    readonly thinkTime?: unknown;
    readonly mix: Readonly<Record<string, number>>;
    readonly endpointMix?: EndpointMix;
    readonly script: readonly { readonly endpoint?: string }[];
  };
  const choices: EndpointMix = endpointMix ?? Object.entries(mix).map(([f, weight]) => ({ f, weight }));
  const generated = (rate ?? thinkTime) === undefined ? [] : choices.filter(({ weight }) => weight > 0);
  const requests = [
    ...generated.map(({ f, endpoint }) => ({ isRead: f === "read", endpoint })),
    ...script.map((entry) => ({ isRead: "read" in entry, endpoint: entry.endpoint })),
  ];
  return Array.from(new Map(requests.map((one) => [`${one.isRead} ${one.endpoint}`, one])).values());
}

function describeMismatch(
  graph: EndpointGraph,
  system: System,
  requests: readonly Request[],
): string | undefined {
  const traced = requests.map((request) => {
    const routes = routesToStores(graph, system, request);
    const certain = routes.filter(({ isCertain }) => isCertain).map((route) => route.system);
    const name = `"${formatSite({ system, endpoint: request.endpoint ?? (request.isRead ? "read" : "write") })}"`;
    return { isRead: request.isRead, name, routes, certain };
  });
  const changed = traced.flatMap(({ routes }) => routes).find(({ change }) => change !== undefined);
  if (changed !== undefined) return changed.change;
  const bypassing = traced.find(({ certain }) => certain.length === 0);
  if (bypassing !== undefined)
    return `a request to ${bypassing.name} can succeed without ${bypassing.isRead ? "reading from" : "writing to"} a store`;
  for (const read of traced.filter(({ isRead }) => isRead))
    for (const { system: store } of read.routes) {
      const write = traced.find(({ isRead, certain }) => !isRead && !certain.includes(store));
      if (write !== undefined)
        return `${read.name} reads from "${store.name}", but ${write.name} does not always write to it`;
    }
  return undefined;
}

/**
 * Returns the routes by which a request reaches stores. For a write request, omits the reads that it makes, because
 * they change no data.
 */
function routesToStores(graph: EndpointGraph, entry: System, { isRead, endpoint }: Request): Route[] {
  const routes = new Map<string, Route>();
  const add = (route: Route): void => {
    const key = `${formatSite(route)} ${route.isCertain} ${route.change === undefined}`;
    if (!routes.has(key)) routes.set(key, route);
  };
  add({ system: entry, endpoint, isCertain: true, change: undefined });
  for (const route of routes.values()) {
    const { system, isCertain, change } = route;
    if (isRead && (isStore(system) || isAsync(system))) continue;
    const names = graph.endpointsOf(system);
    const from =
      names?.size === 1 ? names.keys().next().value : (route.endpoint ?? (isRead ? "read" : "write"));
    for (const call of graph.callsFrom(system, from)) {
      const isExcluded = isRead ? names === undefined && call.only === "writes" : call.only === "reads";
      if (isExcluded && call.use !== "lease") continue;
      const callee = graph.system(call.system)!;
      const isOperation = isAccess(call.endpoint) && !graph.hasEndpoint(callee, call.endpoint);
      const own =
        call.changesOperation === true ? describeChange({ system, endpoint: from }, call) : undefined;
      add({
        system: callee,
        endpoint: isOperation
          ? undefined
          : (call.endpoint ?? (names === undefined ? route.endpoint : undefined)),
        // A cached read still returns a value that came from the store. Together, shards act as one store.
        isCertain:
          isCertain && (call.isShard ?? (isRead ? (call.probability ?? 1) === 1 : isAlwaysCalled(call))),
        change: change ?? own,
      });
    }
  }
  return Array.from(routes.values()).filter(({ system }) => isStore(system));
}

function describeChange(site: Site, { use = "call", system, deletes }: SystemCall): string {
  const action = {
    update: `computes the values that it writes to "${system}"`,
    lease: `keeps a lease in "${system}"`,
    background: `calls "${system}" in the background`,
    compensation: `sends compensations to "${system}"`,
    call:
      deletes === true
        ? `deletes keys of "${system}"`
        : `calls "${system}" with another key, or can respond without its result`,
  }[use];
  return `"${formatSite(site)}" ${action}`;
}
