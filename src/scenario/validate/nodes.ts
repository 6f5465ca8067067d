import { pushAll } from "../../base/index.ts";
import { SELECTOR_KEYWORDS } from "../../runtime/index.ts";
import { LINK_KEYWORDS } from "./network.ts";
import type { Path } from "../parse/source-location.ts";
import { unknownItems, unknownKeys, unknownValue, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import { callersOf, type System } from "../topology/systems.ts";

const KEYWORDS = new Set<string>([...SELECTOR_KEYWORDS, ...LINK_KEYWORDS]);

/** Returns whether a name is a keyword in faults and links, which no node, system or client group can have. */
export const isReservedName = (name: string): boolean => KEYWORDS.has(name);

/** Checks that the names of nodes, systems and client groups are unique and are not selector keywords. */
export function checkNodeNames({ systems, groups }: Nodes): Diagnostic[] {
  const problems: Diagnostic[] = [];
  const seen = new Set<string>();
  const clashingOwners = new Set<string | undefined>();
  const visit = (name: string, noun: string, path: Path, owner?: string, index?: number): void => {
    if (!seen.has(name) && !isReservedName(name)) return void seen.add(name);
    const location = {
      path: index === undefined ? path : [...path, index],
      atKey: index === undefined,
      found: name,
    };
    const isNumbered =
      owner !== undefined && name.startsWith(owner) && /^\d+$/.test(name.slice(owner.length));
    const cause = isNumbered
      ? `: the nodes of "${owner}" are named by appending a number, so end that name with a letter`
      : "";
    if (seen.has(name) && !(isNumbered && clashingOwners.has(owner)))
      problems.push({ ...location, problem: `duplicate ${noun} name "${name}"${cause}` });
    if (seen.has(name) && isNumbered) clashingOwners.add(owner);
    if (isReservedName(name))
      problems.push({
        ...location,
        problem: `"${name}" cannot be a ${noun} name: it is a keyword in faults and links`,
      });
    seen.add(name);
  };
  for (const { name, path } of [...systems, ...groups])
    if (name !== undefined) visit(name, "system or group", path);
  for (const { name: system, nodesAt, replicas } of systems)
    replicas.forEach((name, index) => visit(name, "node", nodesAt, system, index));
  for (const { path, name: group, clients } of groups) {
    const key = group === undefined ? "clients" : "count";
    clients.forEach((name, index) => visit(name, "node", [...path, key], group, index));
  }
  return problems;
}

/** Validates the node names in system settings and in `view`. */
export function checkNodeLists({ view }: Sections, nodes: Nodes): Diagnostic[] {
  const { systems, groups, replicas, clients, areReplicasKnown } = nodes;
  const problems = systems.flatMap((system) =>
    checkListsOf(
      system,
      callersOf(system, groups).flatMap((group) => group.clients),
    ),
  );
  if (!areReplicasKnown || view === undefined) return problems;
  const all = [...replicas, ...clients];
  if (view.selected !== undefined)
    pushAll(problems, unknownValue(view.selected, ["view", "selected"], "node", all));
  pushAll(problems, unknownKeys(Object.keys(view.positions ?? {}), ["view", "positions"], "node", all));
  return problems;
}

function checkListsOf({ path, settings, replicas }: System, clients: readonly string[]): Diagnostic[] {
  const { initiallyDown, clocks, cpuPerEvent } = settings;
  const all = [...replicas, ...clients];
  const problems: Diagnostic[] = [];
  if (typeof initiallyDown !== "number")
    pushAll(problems, unknownItems(initiallyDown, [...path, "initiallyDown"], "node", replicas));
  else if (initiallyDown > replicas.length)
    problems.push({
      path: [...path, "initiallyDown"],
      problem: `"initiallyDown" must be at most the number of replicas (${replicas.length})`,
      found: String(initiallyDown),
    });
  pushAll(problems, unknownKeys(Object.keys(clocks), [...path, "clocks"], "node", all));
  if (typeof cpuPerEvent !== "number")
    pushAll(problems, unknownKeys(Object.keys(cpuPerEvent), [...path, "cpuPerEvent"], "node", all));
  return problems;
}
