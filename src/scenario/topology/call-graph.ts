/** Reachability in the call graph of a scenario, by the names of its systems and client groups. */
import { groupBy } from "../../base/index.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { callsBetween, clientGroupsOf, systemsOf, type ClientGroup, type System } from "./systems.ts";

/** The name of a system or client group; undefined for `cluster` and `workload`. */
type Name = string | undefined;

interface Call {
  readonly from: Name;
  readonly to: Name;
}

/**
 * Returns the systems that requests can reach, including discovery systems. If no client sends requests, the scenario
 * is about its protocols, so all systems count.
 */
export function systemsInUse(document: ScenarioDocument): readonly System[] {
  const entries = clientGroupsOf(document)
    .filter((group) => maySend(group, document))
    .flatMap(({ calls, discovery }) => [calls, discovery ?? calls]);
  const reached = reachableVia(callsBetween(document))(entries);
  return systemsOf(document).filter(({ name }) => entries.length === 0 || reached.has(name));
}

/** Returns the names of all client groups and of the `systemsInUse`, with "" for `cluster` and `workload`. */
export function namesInUse(document: ScenarioDocument): ReadonlySet<string> {
  return new Set([...clientGroupsOf(document), ...systemsInUse(document)].map(({ name = "" }) => name));
}

function maySend({ workload }: ClientGroup, { faults }: ScenarioDocument): boolean {
  const { rate, script = [] } = workload as { rate?: unknown; script?: readonly unknown[] };
  return rate !== 0 || script.length > 0 || faults.some((fault) => "load" in fault || "operation" in fault);
}

/** Returns a function that finds the connected components of the given names, ignoring the direction of calls. */
export function connectedVia(calls: readonly Call[]): (names: readonly Name[]) => ReadonlySet<Name> {
  return reachableVia([...calls, ...calls.map(({ from, to }) => ({ from: to, to: from }))]);
}

function reachableVia(calls: readonly Call[]): (names: readonly Name[]) => ReadonlySet<Name> {
  const outgoing = groupBy(calls, ({ from }) => from);
  return (names) => {
    const reached = new Set(names);
    for (const name of reached) for (const { to } of outgoing.get(name) ?? []) reached.add(to);
    return reached;
  };
}
