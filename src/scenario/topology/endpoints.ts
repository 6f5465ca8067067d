/**
 * The call graph between endpoints. It determines which endpoint serves a call, whether the call reads or writes, and
 * whether calls recurse.
 *
 * Only a service with `endpoints` interprets an endpoint name. Load balancers, caches, queues, streams, outboxes and
 * services without `endpoints` forward it.
 */
import { reachable } from "../../base/index.ts";
import type { EndpointInfo, LinkedTarget, SystemCall } from "../../runtime/index.ts";
import { programs } from "../programs.ts";
import type { System } from "./systems.ts";

type Access = "read" | "write" | undefined;

/** A vertex of the call graph: a system and the endpoint that a request names. */
export interface Site {
  readonly system: System;
  readonly endpoint: string | undefined;
}

/** A call that a site makes while it serves a request. */
export interface Hop {
  readonly from: Site;
  readonly call: SystemCall;
  readonly to: Site;
}

export function isAccess(name: string | undefined): name is "read" | "write" {
  return name === "read" || name === "write";
}

export function formatSite({ system, endpoint }: Site): string {
  return endpoint === undefined ? system.name! : `${system.name}.${endpoint}`;
}

export function isAsync({ program }: System): boolean {
  return program.forwarding?.isAsync === true;
}

function isRouted({ routesEndpoint }: SystemCall, endpoint: string | undefined): boolean {
  return endpoint === undefined || routesEndpoint?.(endpoint) !== false;
}

export class EndpointGraph {
  readonly #systems: ReadonlyMap<string | undefined, System>;
  readonly #calls = new Map<System, ReadonlyMap<string | undefined, readonly SystemCall[]>>();
  readonly #endpoints = new Map<System, ReadonlyMap<string, EndpointInfo> | undefined>();
  readonly #reached = new Map<string, readonly System[]>();
  readonly #access = new Map<string, Access>();
  #hasRoutes = false;
  /** The first cycle of synchronous calls found so far. */
  cycle: readonly Hop[] | undefined;

  constructor(systems: readonly System[]) {
    this.#systems = new Map(systems.map((system) => [system.name, system]));
    for (const system of systems) {
      const { program, options } = system.settings;
      const calls = programs[program]!.calls(options);
      this.#hasRoutes ||= calls.some(({ routesEndpoint }) => routesEndpoint !== undefined);
      this.#calls.set(
        system,
        Map.groupBy(calls, ({ from }) => from),
      );
      this.#endpoints.set(system, system.program.server?.endpoints?.(options));
    }
  }

  system(name: string | undefined): System | undefined {
    return this.#systems.get(name);
  }

  endpointsOf(system: System): ReadonlyMap<string, EndpointInfo> | undefined {
    return this.#endpoints.get(system);
  }

  /** Returns all calls that a system makes. Omits calls to unknown systems. */
  callsOf(system: System): readonly SystemCall[] {
    return Array.from(this.#calls.get(system)!.values())
      .flat()
      .filter((call) => this.#systems.has(call.system));
  }

  /** Returns the calls that a system makes for a request to `endpoint`. Omits calls to unknown systems. */
  callsFrom(system: System, endpoint: string | undefined): readonly SystemCall[] {
    const calls = this.#calls.get(system)!.get(this.endpointsOf(system) === undefined ? undefined : endpoint);
    return (calls ?? []).filter((call) => this.#systems.has(call.system));
  }

  /**
   * Returns `system` and the systems to which it forwards a request unchanged, directly or indirectly.
   *
   * @param kind - With `reads`, leaves out the systems that receive only writes, as in change data capture.
   * @param name - An endpoint, `read` or `write`. Leaves out the systems to which no initial route sends such requests.
   */
  reachedBy(system: System, kind: "any" | "reads" = "any", name?: string): readonly System[] {
    const key = `${system.name} ${kind} ${this.#hasRoutes ? name : ""}`;
    if (!this.#reached.has(key)) {
      const found = reachable([system], (caller) =>
        (this.#calls.get(caller)!.get(undefined) ?? [])
          .filter(({ endpoint, only }) => endpoint === undefined && (kind === "any" || only !== "writes"))
          .filter((call) => isRouted(call, name))
          .flatMap((call) => this.#systems.get(call.system) ?? []),
      );
      this.#reached.set(key, Array.from(found));
    }
    return this.#reached.get(key)!;
  }

  /** Returns the services that interpret the endpoint name of a request to `system`. See `reachedBy`. */
  servicesBehind(system: System, kind: "any" | "reads" = "any", name?: string): readonly System[] {
    return this.reachedBy(system, kind, name).filter((one) => this.endpointsOf(one) !== undefined);
  }

  /** Returns the endpoints of all services behind `system`. */
  endpointsBehind(system: System): ReadonlySet<string> {
    return new Set(this.servicesBehind(system).flatMap((one) => Array.from(this.endpointsOf(one)!.keys())));
  }

  /** Returns whether a service behind `system` has an endpoint with this name. */
  hasEndpoint(system: System, name: string): boolean {
    return this.servicesBehind(system).some((service) => this.endpointsOf(service)!.has(name));
  }

  /** Resolves a call to `system` that names `endpoint`. `read` and `write` are operations unless a service has such an endpoint. */
  resolve(system: System, endpoint: string | undefined): LinkedTarget {
    if (isAccess(endpoint) && !this.hasEndpoint(system, endpoint)) return { f: endpoint };
    const [service, ...others] = this.servicesBehind(system);
    const reached = service && this.siteAt(service, endpoint).endpoint!;
    const info = service && this.endpointsOf(service)!.get(reached!);
    const isOneNode =
      others.length === 0 && service?.replicas.length === 1 && !this.reachedBy(system).some(isAsync);
    return {
      endpoint,
      f: this.accessOf(this.siteAt(system, endpoint)),
      deduplicatedBy:
        isOneNode && info?.isIdempotent === true
          ? { node: service.replicas[0]!, endpoint: reached! }
          : undefined,
    };
  }

  /** Returns whether a site reads or writes, or undefined if that is unknown or depends on the request's operation. */
  accessOf(root: Site): Access {
    // The search is iterative, because a chain of calls can be longer than the call stack allows.
    const stack: { site: Site; hops: readonly Hop[]; next: number }[] = [];
    const depths = new Map<string, number>();
    const enter = (site: Site): void => {
      if (this.#access.has(formatSite(site))) return;
      depths.set(formatSite(site), stack.length);
      stack.push({ site, hops: this.#hopsOf(site), next: 0 });
    };
    enter(root);
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const hop = top.hops[top.next++];
      if (hop === undefined) {
        this.#access.set(formatSite(top.site), this.#combine(top.site, top.hops));
        depths.delete(formatSite(stack.pop()!.site));
      } else if (depths.has(formatSite(hop.to))) {
        this.cycle ??= stack.slice(depths.get(formatSite(hop.to))).map(({ hops, next }) => hops[next - 1]!);
      } else enter(hop.to);
    }
    return this.#access.get(formatSite(root));
  }

  /** Returns whether a call that an endpoint makes reads or writes application data. */
  accessOfCall({ system: name, endpoint, use }: SystemCall): Access {
    if (use === "update" || use === "lease") return use === "update" ? "write" : undefined;
    return this.resolve(this.#systems.get(name)!, endpoint).f;
  }

  /** Returns the site that serves a request to `system` that names `endpoint`. */
  siteAt(system: System, endpoint: string | undefined): Site {
    const endpoints = this.endpointsOf(system);
    const isDefault = endpoints?.size === 1 && (endpoint === undefined || isAccess(endpoint));
    return { system, endpoint: isDefault ? endpoints.keys().next().value : endpoint };
  }

  /** Returns the synchronous calls that a site makes. */
  #hopsOf(from: Site): Hop[] {
    if (isAsync(from.system)) return [];
    const isNamed = this.endpointsOf(from.system) !== undefined;
    const calls = this.#calls.get(from.system)!.get(isNamed ? from.endpoint : undefined) ?? [];
    return calls.flatMap((call) => {
      // The consumer of a store's changes may read that store, because a read is not published.
      if (!isNamed && from.endpoint === "read" && call.only === "writes") return [];
      if (!isRouted(call, from.endpoint)) return [];
      const callee = this.#systems.get(call.system);
      const endpoint = call.endpoint ?? (isNamed ? undefined : from.endpoint);
      // Skip a callee that the program cannot call. That error is reported separately.
      return callee === undefined || call.accepts?.(callee.program) === false
        ? []
        : [{ from, call, to: this.siteAt(callee, endpoint) }];
    });
  }

  #combine({ system, endpoint }: Site, hops: readonly Hop[]): Access {
    if (isAsync(system)) return "write";
    const info = endpoint === undefined ? undefined : this.endpointsOf(system)?.get(endpoint);
    if (info?.readOnly !== undefined) return info.readOnly ? "read" : "write";
    const dataHops = hops.filter(({ call }) => call.use !== "lease");
    const accesses = dataHops.map(({ call: { use, endpoint: written }, to }): Access => {
      if (use === "update") return "write";
      return isAccess(written) && !this.hasEndpoint(to.system, written)
        ? written
        : this.#access.get(formatSite(to));
    });
    if (info?.writes === true || accesses.includes("write")) return "write";
    // A callee that is not known to only read may have a side effect, such as a payment.
    return accesses.length > 0 && accesses.every((access) => access === "read") ? "read" : undefined;
  }
}
