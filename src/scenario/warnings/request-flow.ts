import { addToGroup } from "../../base/index.ts";
import { hasTimeout } from "../../rpc/index.ts";
import type { ContextField } from "../../runtime/index.ts";
import type { ClientGroup, System } from "../topology/systems.ts";
import { isSystem, settingsOf, type Edge, type RequestKind, type Topology } from "./topology.ts";

/** Requests of one kind that arrive at a system, and the context that they still carry there. */
export interface Flow {
  readonly group: ClientGroup;
  readonly kind: RequestKind;
  /** The last system that they passed through; undefined if they come directly from the clients. */
  readonly via: System | undefined;
  readonly carries: ReadonlySet<ContextField>;
}

/** Follows the requests of every client group through the call graph. */
export function traceFlows(topology: Topology): ReadonlyMap<System, readonly Flow[]> {
  const flows = new Map(topology.systems.map((system) => [system, new Map<string, Flow>()]));
  const outgoing = new Map<Edge["from"], Edge[]>();
  for (const edge of topology.edges) addToGroup(outgoing, edge.from, edge);
  const pending: (readonly [System, Flow])[] = [];
  const send = (edge: Edge, flow: Omit<Flow, "carries">, inherited: readonly ContextField[]): void => {
    if ((edge.only ?? flow.kind) !== flow.kind) return;
    const carries = new Set(contextOn(edge, inherited, topology));
    const key = `${flow.group.name} ${flow.kind} ${flow.via?.name} ${Array.from(carries).sort().join()}`;
    if (flows.get(edge.to)!.has(key)) return;
    flows.get(edge.to)!.set(key, { ...flow, carries });
    pending.push([edge.to, { ...flow, carries }]);
  };
  for (const group of topology.groups)
    for (const kind of topology.kindsOf(group))
      send(outgoing.get(group)![0]!, { group, kind, via: undefined }, ["tenant", "priority"]);
  for (const [via, { group, kind, carries }] of pending)
    for (const edge of outgoing.get(via) ?? [])
      send(edge, { group, kind, via }, via.program.forwards?.filter((field) => carries.has(field)) ?? []);
  return new Map(Array.from(flows, ([system, own]) => [system, Array.from(own.values())]));
}

/** The context of the requests on an edge, given what the caller passes on. */
function contextOn(
  { from, policy }: Edge,
  inherited: readonly ContextField[],
  topology: Topology,
): readonly ContextField[] {
  if (topology.isChanged(from, "policy")) return [...inherited, "deadline", "cancellation"];
  // A proxy passes on the context unchanged. Other callers send a deadline only if their policy says so.
  if (isSystem(from) && from.program.forwards?.includes("cancellation") === true) return inherited;
  const hasDeadline =
    policy !== undefined &&
    (hasTimeout(policy) || (policy.propagateDeadline && inherited.includes("deadline")));
  return [
    ...inherited.filter((field) => field !== "deadline"),
    ...(hasDeadline && policy.propagateDeadline ? (["deadline"] as const) : []),
    ...(policy?.propagateCancellation === true && (hasDeadline || policy.hedging !== undefined)
      ? (["cancellation"] as const)
      : []),
  ];
}

/** Explains why no system acts on a field of the requests that are sent to `first`; false if one does. */
export function whyIgnored(first: System, field: ContextField, topology: Topology): string | false {
  const reached = new Set([first]);
  let barrier: System | undefined;
  for (const system of reached) {
    const { program } = system;
    if (topology.optionsOf(system).some((options) => program.honors?.(options).includes(field))) return false;
    // Labels on clients are in use if a fault or a parameter can select a queue or limit that reads them.
    const isSelectable =
      topology.isChanged(system, "queueDiscipline", "rateLimit") ||
      topology.hasParameter(system, "queueDiscipline", "rateLimit");
    if (isSelectable && (field === "tenant" || field === "priority")) return false;
    const callees = topology.edges.filter(({ from }) => from === system).map(({ to }) => to);
    if (program.forwards?.includes(field) === true) for (const callee of callees) reached.add(callee);
    else if (callees.length > 0) barrier ??= system;
  }
  const ignored = `no system that receives it ${NEEDS[field]}`;
  return barrier === undefined
    ? ignored
    : `${ignored}, and the ${barrier.program.name} "${barrier.name}" does not pass it on`;
}

const NEEDS: Readonly<Record<ContextField, string>> = {
  tenant: "has `queueDiscipline: fair`, `tenantWeights`, `shuffleShardSize` or a limit per tenant",
  priority: "has a priority queue",
  deadline: "is a service",
  cancellation: "is a service with `cancellable: true`",
};

/** Explains that the requests of a system have only one tenant; false if they have several. See also {@link mergedTenants}. */
export function tenantProblem(flows: readonly Flow[]): string | false {
  const senders = flows.flatMap((flow) => tenantOf(flow) ?? flow.via?.replicas ?? flow.group.clients);
  return new Set(senders).size <= 1 && mergedTenants(flows) === false && "all requests belong to one tenant";
}

/** Describes clients that lose their identity on the way to a system, if that merges several of them; otherwise false. */
export function mergedTenants(flows: readonly Flow[]): string | false {
  const merged = flows.filter((flow) => flow.via !== undefined && tenantOf(flow) === undefined);
  if (new Set(merged.flatMap(({ group }) => group.clients)).size <= 1) return false;
  const { via, carries } = merged[0]!;
  const clients = carries.has("tenant") ? "clients without `tenant`" : "all clients";
  return `behind "${via!.name}", ${clients} count as one tenant per node of "${via!.name}"`;
}

export function tenantOf({ group, carries }: Flow): string | undefined {
  return carries.has("tenant") ? settingsOf(group).tenant : undefined;
}

export function priorityOf({ group, carries }: Flow): number {
  return (carries.has("priority") ? settingsOf(group).priority : undefined) ?? 5;
}
