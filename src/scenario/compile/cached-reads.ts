/** Determines which endpoints have their own cache entries, and which entries a warm cache starts with. */
import { splitTarget, type CachedReads } from "../../runtime/index.ts";
import { keyNamesOf } from "../../workloads/index.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import { programs } from "../programs.ts";
import { isAccess, type EndpointGraph, type Site } from "../topology/endpoints.ts";
import { isStore, systemsBehind, clientGroupsOf, systemsOf, type System } from "../topology/systems.ts";

interface KeySource {
  readonly rate?: unknown;
  readonly thinkTime?: unknown;
  readonly keys?: number | readonly string[];
  readonly script?: readonly { readonly read?: string; readonly call?: string; readonly key?: string }[];
}

/** Returns the reads that can reach a cache. `initialEntries` limits the number of preloaded entries. */
export function cachedReads(
  cache: System,
  initialEntries: number,
  graph: EndpointGraph,
  sections: Sections,
): CachedReads {
  const sites = namedSites(cache, graph);
  const namesOf = (some: readonly Site[]): string[] =>
    Array.from(new Set(some.map(({ endpoint }) => endpoint!)));
  const hasPlainReads = sites.length === 0 || graph.hasEndpoint(cache, "read");
  const warmed = [
    ...(hasPlainReads ? [undefined] : []),
    ...namesOf(sites.filter((site) => graph.accessOf(site) === "read")),
  ];
  return {
    endpoints: namesOf(sites.filter((site) => graph.accessOf(site) !== "write")),
    initial: popularKeys(cache, initialEntries, sections)
      .flatMap((key) => warmed.map((endpoint) => ({ key, endpoint })))
      .slice(0, initialEntries),
    isStateless: !systemsBehind(cache, systemsOf(sections)).some(isStore),
  };
}

/**
 * Reports a write-through or write-behind cache in front of a service with named endpoints or updates. Such a cache
 * serves reads with the value that was last written, but an endpoint's response can differ from that value.
 */
export function checkCachedWrites(cache: System, graph: EndpointGraph): Diagnostic[] {
  const setting = cache.program.forwarding?.cachesWrites?.(cache.settings.options);
  const isStoreLike = (service: System): boolean =>
    Array.from(graph.endpointsOf(service)!.keys()).every(isAccess) &&
    graph.callsOf(service).every(({ use }) => use !== "update");
  const service =
    setting === undefined ? undefined : graph.servicesBehind(cache).find((one) => !isStoreLike(one));
  if (service === undefined) return [];
  const [option, found] = setting!.split(": ") as [string, string];
  const problem = `\`${setting}\` cannot be used in front of "${service.name}": a cache cannot derive the responses of its endpoints from a written value`;
  return [{ path: [...cache.optionsAt, option], problem, found, accepted: ["invalidate", "write-around"] }];
}

/**
 * Returns the endpoints behind a cache that a request must name explicitly. Excludes `read`, `write` and a service's
 * only endpoint.
 */
function namedSites(cache: System, graph: EndpointGraph): Site[] {
  return graph.servicesBehind(cache).flatMap((system) => {
    const names = Array.from(graph.endpointsOf(system)!.keys());
    return names.length === 1
      ? []
      : names.filter((name) => !isAccess(name)).map((endpoint) => ({ system, endpoint }));
  });
}

/** Returns up to `limit` keys used by the clients that can reach a cache, most popular first. */
function popularKeys(cache: System, limit: number, sections: Sections): string[] {
  if (limit === 0) return [];
  const systems = systemsOf(sections);
  const callers = systems.filter(
    (system) => system === cache || systemsBehind(system, systems).includes(cache),
  );
  const lists = clientGroupsOf(sections)
    .filter(({ calls }) => callers.some(({ name }) => name === splitTarget(calls ?? "").system))
    .map(({ workload }) => keysOf(workload as KeySource));
  const router = systems.find(({ name }) => name !== undefined && name === cache.settings.shardOf)?.settings;
  const isOwn = (key: string): boolean =>
    router === undefined ||
    programs[router.program]!.repeats!.startsWithKey(router.options, cache.name!, key);
  const keys = new Set<string>();
  for (let rank = 0; keys.size < limit && lists.some(({ length }) => rank < length); rank++)
    for (const list of lists) if (rank < list.length && isOwn(list[rank]!)) keys.add(list[rank]!);
  return Array.from(keys);
}

function keysOf({ rate, thinkTime, keys = [], script = [] }: KeySource): readonly string[] {
  const scripted = script.flatMap(({ read, call, key = "x" }) => read ?? (call === undefined ? [] : key));
  return [...((rate ?? thinkTime) === undefined ? [] : keyNamesOf(keys)), ...scripted];
}
