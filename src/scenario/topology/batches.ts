/** Follows batched calls through the call graph. A batched call carries one key for all its items. */
import type { SystemCall } from "../../runtime/index.ts";
import { formatPath, type Path } from "../parse/source-location.ts";
import { formatSite, type EndpointGraph, type Site } from "./endpoints.ts";
import type { System } from "./systems.ts";

/** A step or a cache that acts on the key of a batch, and therefore treats the batch as one item. */
export interface BatchKeyUse {
  readonly kind: "update" | "cache" | "lock";
  readonly system: System;
  readonly path: Path;
  /** The endpoint that forms the batch, as in `shop.checkout`. */
  readonly sender: string;
}

/** A request that has the key of a batch. */
interface Arrival extends Site {
  readonly access: ReturnType<EndpointGraph["accessOfCall"]>;
  readonly sender: string;
}

/**
 * Returns each use of a batch's key once. Omits an `update` inside the batched step, which the service's own validation
 * rejects. Also omits a `cache` inside that step, because each of its entries always stands for the same items.
 */
export function batchKeyUses(systems: readonly System[], graph: EndpointGraph): BatchKeyUse[] {
  const uses = new Map<string, BatchKeyUse>();
  const arrivals = new Map<string, Arrival>();
  const report = (kind: BatchKeyUse["kind"], system: System, path: Path, sender: string): void => {
    if (!uses.has(formatPath(path))) uses.set(formatPath(path), { kind, system, path, sender });
  };
  const follow = (call: SystemCall, sender: string, relayed?: Arrival): void => {
    if (call.use === "update" || call.use === "lease") return;
    const site = graph.siteAt(graph.system(call.system)!, call.endpoint ?? relayed?.endpoint);
    const access =
      relayed !== undefined && call.endpoint === undefined ? relayed.access : graph.accessOfCall(call);
    const id = `${formatSite(site)} ${access}`;
    if (!arrivals.has(id)) arrivals.set(id, { ...site, access, sender });
  };
  for (const system of systems)
    for (const [endpoint, { keyUses }] of graph.endpointsOf(system) ?? []) {
      const sender = `${system.name ?? "cluster"}.${endpoint}`;
      for (const { kind, at, keySource } of keyUses)
        if (kind === "lock" && keySource === "batch")
          report(kind, system, [...system.optionsAt, ...at], sender);
      for (const call of graph.callsFrom(system, endpoint))
        if (call.keySource === "batch") follow(call, sender);
    }
  // The iteration includes the arrivals that `follow` adds.
  for (const arrival of arrivals.values()) {
    const { system, endpoint, sender } = arrival;
    const endpoints = graph.endpointsOf(system);
    if (system.program.forwarding?.cacheTtlUs !== undefined)
      report("cache", system, system.optionsAt, sender);
    for (const { kind, at, keySource } of endpoints?.get(endpoint!)?.keyUses ?? [])
      if (keySource === undefined) report(kind, system, [...system.optionsAt, ...at], sender);
    for (const call of graph.callsFrom(system, endpoint)) {
      if (call.keySource !== undefined) continue;
      if (call.use === "update") report("update", system, [...system.optionsAt, ...call.at], sender);
      else if (endpoints !== undefined) follow(call, sender);
      else if (isRelayed(call, arrival)) follow(call, sender, arrival);
    }
  }
  return Array.from(uses.values());
}

/** Returns whether a system without endpoints can make a call for a request. */
function isRelayed({ only, sends }: SystemCall, { access }: Arrival): boolean {
  // A call that always sends a read has `only: reads`, even if a write causes it.
  return only === undefined || access === undefined || only === `${access}s` || sends === "reads";
}
