import { hasTimeout } from "../../rpc/index.ts";
import type { ContextField, Distribution, InFlightBound } from "../../runtime/index.ts";
import { numberedNames, type ClientGroup, type System } from "../topology/systems.ts";
import { isSystem, settingsOf, type Edge, type RequestKind, type Topology } from "./topology.ts";
import { meanUs } from "../../kernel/index.ts";

/**
 * A client group's reads or writes as they arrive at a system. Records which request context fields, such as the tenant
 * or the deadline, have been propagated that far.
 */
export interface Flow {
  readonly group: ClientGroup;
  readonly kind: RequestKind;
  /**
   * The system that forwards the group's requests to this system, or undefined if they come directly from the clients.
   */
  readonly via: System | undefined;
  readonly contextFields: ReadonlySet<ContextField>;
}

/** Follows the requests of every client group through the call graph. */
export function traceFlows(topology: Topology): ReadonlyMap<System, readonly Flow[]> {
  const flows = new Map(topology.systems.map((system) => [system, new Map<string, Flow>()]));
  const pending: (readonly [System, Flow])[] = [];
  const send = (edge: Edge, flow: Omit<Flow, "contextFields">, inherited: readonly ContextField[]): void => {
    const contextFields = new Set(contextOn(edge, inherited, topology));
    const key = `${flow.group.name} ${flow.kind} ${flow.via?.name} ${Array.from(contextFields).sort().join()}`;
    if (flows.get(edge.to)!.has(key)) return;
    flows.get(edge.to)!.set(key, { ...flow, contextFields });
    pending.push([edge.to, { ...flow, contextFields }]);
  };
  for (const group of topology.groups)
    for (const kind of topology.kindsOf(group))
      for (const edge of topology.edgesFrom(group))
        send(edge, { group, kind, via: undefined }, ["tenant", "priority", "session"]);
  for (const [via, { group, kind, contextFields: carries }] of pending)
    for (const edge of topology.edgesFrom(via))
      for (const sent of kindsSent(edge, kind))
        send(
          edge,
          { group, kind: sent, via },
          forwardedBy(via, topology).filter((field) => carries.has(field)),
        );
  return new Map(Array.from(flows, ([system, own]) => [system, Array.from(own.values())]));
}

/** Returns the context fields that a system can pass on from its incoming requests. */
export function forwardedBy(system: System, topology: Topology): readonly ContextField[] {
  const { forwards = [], ignoresCancellation } = system.program.forwarding ?? {};
  const isIgnored = topology.optionsOf(system).every((options) => ignoresCancellation?.(options) === true);
  return isIgnored ? forwards.filter((field) => field !== "cancellation") : forwards;
}

/** Returns the kinds of request that may cross an edge when its caller serves a request of the given kind. */
function kindsSent({ only, sends }: Edge, kind: RequestKind): readonly RequestKind[] {
  if (sends === "reads") return [sends];
  if ((only ?? kind) !== kind) return [];
  return sends === "both" ? ["reads", "writes"] : [sends ?? kind];
}

/**
 * Returns the context fields that requests carry on a call graph edge. `inherited` lists the fields that the caller
 * forwards from its own incoming requests.
 */
function contextOn(
  { from, policy, isCanceledBySibling = false }: Edge,
  inherited: readonly ContextField[],
  topology: Topology,
): readonly ContextField[] {
  if (topology.isChanged(from, "policy")) return [...inherited, "deadline", "cancellation"];
  if (policy === undefined) return inherited;
  const { propagateDeadline, propagateCancellation, hedging } = policy;
  const hasDeadline = hasTimeout(policy) || (propagateDeadline !== false && inherited.includes("deadline"));
  const mayAbandon =
    hasDeadline || hedging !== undefined || isCanceledBySibling || inherited.includes("cancellation");
  const sent = (field: ContextField, setting: boolean | undefined, exists: boolean): ContextField[] =>
    (setting === undefined ? inherited.includes(field) : setting && exists) ? [field] : [];
  return [
    ...inherited.filter((field) => field !== "deadline" && field !== "cancellation"),
    ...sent("deadline", propagateDeadline, hasDeadline),
    ...sent("cancellation", propagateCancellation, mayAbandon),
  ];
}

/**
 * Explains why no system acts on a context field, such as the tenant or the deadline, of the requests sent to `first`.
 * Returns false if some system does.
 */
export function whyIgnored(
  first: System,
  field: keyof typeof FIELD_REQUIREMENTS,
  topology: Topology,
): string | false {
  const reached = new Set([first]);
  let barrier: System | undefined;
  for (const system of reached) {
    const { program } = system;
    if (topology.optionsOf(system).some((options) => program.server?.honors?.(options).includes(field)))
      return false;
    // A `reconfigure` fault or a scenario parameter may select a queue discipline or rate limit that uses the request's
    // tenant or priority, such as `queueDiscipline: fair`. In that case, assume that the system uses both fields.
    const isSelectable =
      topology.isChanged(system, "queueDiscipline", "rateLimit", "routes") ||
      topology.hasParameter(system, "queueDiscipline", "rateLimit", "routes");
    if (isSelectable && (field === "tenant" || field === "priority")) return false;
    const callees = topology.edgesFrom(system).map(({ to }) => to);
    if (forwardedBy(system, topology).includes(field)) for (const callee of callees) reached.add(callee);
    else if (callees.length > 0) barrier ??= system;
  }
  const ignored = `no system that receives it ${FIELD_REQUIREMENTS[field]}`;
  return barrier === undefined
    ? ignored
    : `${ignored}, and the ${barrier.program.name} "${barrier.name}" does not pass it on`;
}

const FIELD_REQUIREMENTS = {
  tenant: "has `queueDiscipline: fair`, `tenantWeights`, `shuffleShardSize` or a limit per tenant",
  priority: "has a priority queue",
  deadline: "is a service, a load balancer or a cache",
  cancellation: "is a service with `cancellable: true`",
};

/**
 * Returns the reason for a warning that a system's per-tenant settings have no effect, if all of its requests belong to
 * one tenant. Returns false if there are several tenants.
 */
export function tenantProblem(flows: readonly Flow[]): string | false {
  const senders = flows.flatMap((flow) => tenantsOf(flow, 2));
  return new Set(senders).size <= 1 && "all requests belong to one tenant";
}

/** Returns the tenants of a flow's requests. A client without a `tenant` setting is its own tenant. Of the clients that share a node, returns only the first `limit`. */
export function tenantsOf({ group, via, contextFields }: Flow, limit = Infinity): readonly string[] {
  if (!contextFields.has("tenant")) return via!.replicas;
  const { tenant } = settingsOf(group);
  if (tenant !== undefined) return [tenant];
  return group.count > group.clients.length
    ? numberedNames(group.name ?? "c", Math.min(limit, group.count))
    : group.clients;
}

export function priorityOf({ group, contextFields }: Flow): number {
  return (contextFields.has("priority") ? settingsOf(group).priority : undefined) ?? 5;
}

/** A timeout of this many times the mean service time is assumed never to expire. */
const SAFE_TIMEOUT_FACTOR = 40;
const LIGHT_TAILS = new Set<Distribution["kind"]>(["constant", "uniform", "exponential"]);

/**
 * Returns the maximum number of requests that a system's callers can have in flight at one of its nodes. For example,
 * 10 clients that each wait for a response before sending again give a bound of 10.
 *
 * Returns Infinity if no bound is known. That includes scenarios in which a call may time out, for example because of a
 * fault. The caller could then send another request while the first is still being processed.
 */
export function maxInFlight(system: System, topology: Topology): number {
  const { network, nemesis } = topology.scenario.document;
  const isDisturbed =
    nemesis !== undefined ||
    // Probes add requests, and restarts abandon some.
    topology.hasReplicaSets ||
    topology.faults.some(
      (fault) => !("reconfigure" in fault) || "serviceTime" in fault.to || "policy" in fault.to,
    ) ||
    [network, network.clients ?? {}, ...network.links].some(
      (link) => "duplicate" in link && link.duplicate !== 0,
    );
  const incoming = topology.edgesTo(system).map(concurrencyOf);
  if (isDisturbed || incoming.length === 0) return Infinity;
  const limit = incoming.reduce((sum, one) => sum + one.limit, 0);
  const safeUs = topology
    .optionsOf(system)
    .reduce((maxUs: number, one) => Math.max(maxUs, safeTimeoutUs(one)), 0);
  const delayUs = 2 * SAFE_TIMEOUT_FACTOR * meanUs(network.latency);
  const isLeaf = topology.edgesFrom(system).length === 0;
  const isSafe = ({ timeoutUs }: (typeof incoming)[number]): boolean =>
    timeoutUs >= topology.scenario.untilUs || (isLeaf && timeoutUs >= limit * safeUs + delayUs);
  return incoming.every(isSafe) ? limit : Infinity;
}

/**
 * Returns whether the calls on a call graph edge come from clients that each wait for one attempt to end before they
 * send the next (closed-loop clients without hedging).
 */
export function isSequential(edge: Edge, { faults }: Topology): boolean {
  const addsLoad = faults.some((fault) => "load" in fault || "operation" in fault);
  return !isSystem(edge.from) && !addsLoad && concurrencyOf(edge).limit < Infinity;
}

function concurrencyOf({ from, concurrency, policy }: Edge): InFlightBound {
  const unbounded = { limit: Infinity, timeoutUs: Infinity };
  if (isSystem(from)) {
    const { limit, timeoutUs } = concurrency?.bound ?? unbounded;
    return { limit: limit * from.replicas.length, timeoutUs };
  }
  const { thinkTime, script = [], overrides } = settingsOf(from);
  if (
    thinkTime === undefined ||
    policy!.hedging !== undefined ||
    script.length + Object.keys(overrides).length > 0
  )
    return unbounded;
  return {
    limit: from.count,
    timeoutUs: Math.min(policy!.timeoutUs, policy!.deadlineUs),
  };
}

/**
 * Returns a duration that the service time of one request practically never exceeds, or Infinity if there is no such
 * bound.
 */
function safeTimeoutUs(options: unknown): number {
  const { serviceTime, pauses, coldStart, contention, endpoints } = options as {
    readonly serviceTime?: Distribution;
  } & Record<string, unknown>;
  const isLightTailed =
    serviceTime !== undefined &&
    LIGHT_TAILS.has(serviceTime.kind) &&
    (pauses ?? coldStart ?? contention ?? endpoints) === undefined;
  return isLightTailed ? SAFE_TIMEOUT_FACTOR * meanUs(serviceTime) : Infinity;
}
