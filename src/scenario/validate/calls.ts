/** Validates the calls between systems and client groups. */
import { reachable } from "../../base/index.ts";
import type { Program } from "../../runtime/index.ts";
import { optionProblem } from "../parse/node-options.ts";
import { programServesClients } from "./program.ts";
import { workloadChecksOf } from "../evaluate/checks.ts";
import type { Path } from "../parse/source-location.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import { isRegistry, recordsOf } from "../topology/discovery.ts";
import { programs } from "../programs.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import {
  callersOf,
  findSystem,
  supportedWorkloads,
  systemsBehind,
  type ClientGroup,
  type System,
} from "../topology/systems.ts";
import { callsOf, type CallEdge } from "./systems.ts";

/** Checks that each call targets an existing system that can serve it, and that no system is unused. */
export function checkCalls({ systems, groups, areClientsKnown }: Nodes, sections: Sections): Diagnostic[] {
  const names = systems.flatMap(({ name }) => name ?? []);
  const calls = systems.flatMap((system) => callsOf(system));
  const problems = [
    ...groups.flatMap((group) => checkCall(group, systems, names)),
    ...calls.flatMap((call) => checkProgramsCall(call, systems)),
    ...checkLogReaders(calls),
  ];
  if (!areClientsKnown || problems.length > 0) return problems;
  problems.push(...systems.flatMap((system) => checkKinds(system, callersOf(system, groups))));
  const callsTo = Map.groupBy(calls, ({ to }): string | undefined => to);
  if (problems.length === 0)
    for (const store of systems.filter(({ program }) => program.store?.contents !== undefined))
      problems.push(...checkKinds(store, groupsReaching(store, groups, callsTo)));
  const used = new Set([
    ...groups.map((group) => group.calls),
    ...calls.flatMap(({ from, to }) => [from, to]),
    ...systems
      .filter(isRegistry)
      .flatMap((registry) =>
        recordsOf(registry, sections).flatMap(({ records }) =>
          Object.entries(records).flatMap(([name, record]) => (record === name ? [] : record)),
        ),
      ),
  ]);
  const unused = systems.filter(({ name, program }) => !used.has(name) && programServesClients(program));
  return [
    ...problems,
    ...unused.map(({ name, path }) => ({
      path,
      atKey: true,
      problem: `the system "${name}" is unused; it must be called by a client or by another system`,
      found: name!,
      accepted: [`clients with calls: ${name}`],
    })),
  ];
}

/** Checks that a store has at most one backup repository. A second one would not learn of the other's restores. */
function checkLogReaders(calls: readonly CallEdge[]): Diagnostic[] {
  const readers = Map.groupBy(
    calls.filter(({ readsLog }) => readsLog),
    ({ to }) => to,
  );
  return Array.from(readers.values()).flatMap(([first, ...others]) =>
    others.map(({ path, to }) => ({
      path,
      problem: `a store can have only one backup repository, and "${to}" already has "${first!.from!}"`,
      found: to,
      accepted: ["another store"],
    })),
  );
}

/** Checks that a program calls a system whose program supports its requests. */
function checkProgramsCall(
  { from, to, path, callerProgram, accepts, problems, optionsAt }: CallEdge,
  systems: readonly System[],
): Diagnostic[] {
  const isCompatible = ({ program }: { readonly program: Program }): boolean =>
    (accepts ?? programServesClients)(program);
  const found = findSystem(systems, to);
  if (found !== undefined && isCompatible(found)) {
    const callers = findSystem(systems, from)!.replicas.length;
    const callee = { program: found.program, options: found.settings.options, callers };
    return (problems?.(found.replicas, callee) ?? []).map((problem) => optionProblem(problem, optionsAt));
  }
  // A program that needs several particular systems, such as a managed store and a coordinator, needs different ones.
  const caller = findSystem(systems, from)?.settings;
  const calls =
    caller === undefined || accepts === undefined ? [] : programs[caller.program]!.calls(caller.options);
  const taken = calls.filter((call) => call.accepts !== undefined).map(({ system }) => system);
  const known = systems
    .filter(isCompatible)
    .flatMap(({ name }) => (name === undefined || taken.includes(name) ? [] : name));
  if (found === undefined && known.length > 0)
    return [unknownSystem(path, to, known, systems, accepts === undefined ? viaPooler : undefined)];
  const problem =
    found === undefined
      ? `unknown system "${to}"`
      : `the program "${callerProgram}" cannot call "${to}", whose program is "${found.program.name}"`;
  const compatible = Object.keys(programs).filter((name) => accepts?.(programs[name]!.program));
  return [{ path, problem, found: to, accepted: known.length > 0 ? known : withPrograms(compatible) }];
}

/**
 * Reports an unknown system. If the name is that of a node, suggests its system instead.
 *
 * @param pin - Returns how the caller can send all its requests to one node.
 */
function unknownSystem(
  path: Path,
  name: string,
  known: readonly string[],
  systems: readonly System[],
  pin: ((system: string, node: string) => string) | undefined,
): Diagnostic {
  const owner = systems.find(({ replicas }) => replicas.includes(name));
  const system = owner?.settings.shardOf ?? owner?.name;
  if (system === undefined || !known.includes(system)) return unknownAt(path, "system", name, known);
  const advice =
    pin === undefined || owner!.replicas.length === 1 ? "" : `. To use only that node, ${pin(system, name)}`;
  return {
    path,
    problem: `"${name}" is a node, but a system is required: write "${system}"${advice}`,
    found: name,
  };
}

const viaTarget = (system: string, node: string): string => `write { calls: ${system}, target: ${node} }`;
const viaPooler = (system: string, node: string): string =>
  `call a pooler, such as { program: pooler, calls: ${system}, hosts: [${node}] }`;

function withPrograms(names: readonly string[]): string[] {
  return names.map((name) => `a system with program: ${name}`);
}

function checkCall(
  { calls, discovery, resolver, path, kind }: ClientGroup,
  systems: readonly System[],
  names: readonly string[],
): Diagnostic[] {
  if (calls === undefined) return [];
  const system = findSystem(systems, calls);
  if (system === undefined) return [unknownSystem([...path, "calls"], calls, names, systems, viaTarget)];
  if (
    discovery !== undefined &&
    resolver === undefined &&
    !systems.some((one) => one.name === discovery && providesDiscovery(one.program))
  )
    return [invalidDiscovery(discovery, [...path, "discovery"], systems)];
  // All shards of a system have the same program.
  const receivers = Map.groupBy(
    operationReceivers(system, systems),
    ({ name, settings }) => settings.shardOf ?? name,
  );
  return Array.from(receivers).flatMap(([name, [first]]): Diagnostic[] => {
    const { program, settings } = first!;
    const supportedKinds = supportedWorkloads(program, settings.options);
    if (kind === "transactions" && settings.shardOf !== undefined && supportedKinds.includes(kind))
      return [
        {
          path: [...path, "kind"],
          problem: `the shards of "${name}" cannot run transactions together: remove \`shards\`. The program "spanner" divides the keys among its own nodes`,
        },
      ];
    if (!programServesClients(program) || supportedKinds.includes(kind)) return [];
    const where = name === calls ? "" : `, which is behind "${calls}",`;
    const problem = `the program "${program.name}" of "${name}"${where} does not support the workload "${kind}"`;
    return [
      { path: [...path, "kind"], problem, found: kind, accepted: supportedKinds, names: supportedKinds },
    ];
  });
}

/** Returns the systems that interpret the operations sent to `system`. If there are none, returns `system` itself. */
function operationReceivers(system: System, systems: readonly System[]): readonly System[] {
  const interprets = ({ program, settings }: System): boolean =>
    program.forwarding?.relaysOperations?.(settings.options) !== true;
  const receivers = [system, ...systemsBehind(system, systems, interprets)].filter(interprets);
  return receivers.length > 0 ? receivers : [system];
}

function providesDiscovery({ messages }: Program): boolean {
  return Object.hasOwn(messages, "Named") || Object.hasOwn(messages, "Answer");
}

function invalidDiscovery(directory: string, path: Path, systems: readonly System[]): Diagnostic {
  const known = systems.filter(({ program }) => providesDiscovery(program)).flatMap(({ name }) => name ?? []);
  const found = systems.find(({ name }) => name === directory);
  if (found === undefined && known.length > 0) return unknownAt(path, "discovery system", directory, known);
  const problem =
    found === undefined
      ? `unknown discovery system "${directory}"`
      : `"${directory}" cannot be used for discovery: its program "${found.program.name}" does not direct clients to a node`;
  const compatiblePrograms = Object.keys(programs).filter((name) =>
    providesDiscovery(programs[name]!.program),
  );
  return {
    path,
    problem,
    found: directory,
    accepted: known.length > 0 ? known : withPrograms(compatiblePrograms),
  };
}

/** Returns the client groups whose requests reach a store, directly or through other systems. */
function groupsReaching(
  store: System,
  groups: readonly ClientGroup[],
  callsTo: ReadonlyMap<string | undefined, readonly CallEdge[]>,
): ClientGroup[] {
  const reaching = reachable([store.name], (name) => (callsTo.get(name) ?? []).map(({ from }) => from));
  return groups.filter((group) => reaching.has(group.calls));
}

/** Checks that all clients of a system use the same data model, because its history is checked as a whole. */
function checkKinds({ name }: System, callers: readonly ClientGroup[]): Diagnostic[] {
  const [first, ...others] = callers;
  const mismatched = others.filter(({ kind }) => {
    const [own, expected] = [workloadChecksOf(kind), workloadChecksOf(first!.kind)];
    return own.model !== expected.model || own.family !== expected.family;
  });
  return mismatched.map(({ path, kind }) => ({
    path: [...path, "kind"],
    problem: `"${name}" is already called by clients of the kind "${first!.kind}"; all clients of a system must use the same data model`,
    found: kind,
    accepted: [first!.kind],
  }));
}
