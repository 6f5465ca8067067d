import type { Program } from "../../runtime/index.ts";
import { nodesNamedBy } from "../compile/fault-plan.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { unknownAt, type Problem } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import { systemsMeantBy, type Nodes, type Sections } from "../parse/readable-sections.ts";
import { callersOf, type System } from "../topology/systems.ts";

/** Reports unmet program requirements: too few nodes, no support for clients, no roles, or an unknown command. */
export function checkProgram({ faults = [], nemesis }: Sections, nodes: Nodes): Problem[] {
  const { systems, groups, areReplicasKnown } = nodes;
  return [
    ...systems.flatMap((system) => [
      ...checkReplicas(system),
      ...callersOf(system, groups).flatMap(({ path }) => checkAnswers(system, path)),
    ]),
    ...(areReplicasKnown ? faults : []).flatMap((fault, index) =>
      fault === undefined
        ? []
        : [
            ...("admin" in fault ? checkRequest(fault, index, nodes) : []),
            ...checkRoleWords(fault, index, nodes),
          ],
    ),
    ...(areReplicasKnown ? (nemesis?.kinds ?? []) : []).flatMap((kind, index) =>
      kind.endsWith("-leader") ? checkRole("leader", kind, ["nemesis", "kinds", index], nodes) : [],
    ),
  ];
}

function checkReplicas({ program: { name, fewestReplicas = 1 }, replicas, nodesAt }: System): Problem[] {
  if (replicas.length >= fewestReplicas) return [];
  const problem = `the program "${name}" needs at least ${fewestReplicas} nodes`;
  const accepted = [`${fewestReplicas} or more`];
  return [{ path: nodesAt, problem, found: String(replicas.length), accepted }];
}

/** Checks that the program serves clients. `callers` is the path of the client group. */
function checkAnswers({ program }: System, callers: Problem["path"]): Problem[] {
  if (answersClients(program)) return [];
  const accepted = Object.keys(programs).filter((name) => answersClients(programs[name]!.program));
  const problem = `the program "${program.name}" answers no clients, so a workload would get no answer`;
  return [{ path: callers, atKey: true, problem, accepted: accepted.map((name) => `program: ${name}`) }];
}

export function answersClients({ messages }: Program): boolean {
  return Object.hasOwn(messages, "Response");
}

function checkRequest(
  { admin, command: request }: Extract<FaultEntry, { admin: readonly string[] }>,
  index: number,
  nodes: Nodes,
): Problem[] {
  const path = ["faults", index, "to"];
  const asked = admin.flatMap((word) => systemsMeantBy(word, nodes)).map(({ program }) => program);
  const known = [...new Set(asked.flatMap(({ requests = [] }) => requests))];
  if (known.length === 0)
    return [{ path, problem: `the program "${asked[0]!.name}" knows no requests`, found: request }];
  return known.includes(request) ? [] : [unknownAt(path, "request", request, known)];
}

const ROLE_WORDS = ["leader", "follower", "followers"];

function checkRoleWords(fault: FaultEntry, index: number, nodes: Nodes): Problem[] {
  return nodesNamedBy(fault)
    .filter(({ name }) => ROLE_WORDS.includes(name))
    .flatMap(({ name, at }) => checkRole(name, name, ["faults", index, ...at], nodes));
}

/** Checks that exactly one system has roles. With several, the selector must name the system. */
function checkRole(word: string, found: string, path: Problem["path"], { systems }: Nodes): Problem[] {
  const leading = systems.filter(({ program }) => program.roleOf !== undefined);
  if (leading.length === 1) return [];
  if (leading.length === 0) {
    const names = [...new Set(systems.map(({ program }) => `"${program.name}"`))];
    const problem = `the program ${names.join(", ")} has no roles, so no node is "${found}"`;
    return [{ path, problem, found }];
  }
  const accepted = leading.map(({ name }) => `${name}.${word}`);
  return [{ path, problem: `several systems have a ${word}: say whose`, found, accepted }];
}
