import { formatDuration } from "../../base/index.ts";
import { SELECTOR_KEYWORDS } from "../../runtime/index.ts";
import { checkTargetedFault } from "./targeted-faults.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import {
  countInjections,
  earliestUs,
  MAX_PLANNED_FAULTS,
  nodesNamedBy,
  type NamedNode,
} from "../compile/fault-plan.ts";
import type { FaultEntry, Nemesis } from "../schema/fault-schema.ts";
import { expectedNemesisFaults, MAX_NEMESIS_FAULTS } from "../compile/nemesis.ts";
import type { Path } from "../parse/source-location.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import type { System } from "../topology/systems.ts";

/** Reports faults that use unknown names, never take effect, or change nothing. */
export function checkFaults(sections: Sections, nodes: Nodes): Diagnostic[] {
  const { faults = [], nemesis, run } = sections;
  return [
    ...checkCount(faults, run?.until ?? 0),
    ...(nemesis === undefined ? [] : checkNemesisCount(nemesis, run?.until ?? 0)),
    ...faults.flatMap((fault, index) => {
      const path = ["faults", index];
      if (fault === undefined) return [];
      return [
        ...checkTiming(fault, run?.until ?? Infinity, path),
        ...(nodes.areReplicasKnown
          ? nodesNamedBy(fault).flatMap((named) => checkNode(named, nodes, path))
          : []),
        ...checkGroups(fault, path),
        ...checkLinkEndpoints(fault, path),
        ...checkSlowness(fault, path),
        ...checkTargetedFault(fault, nodes, path),
      ];
    }),
  ];
}

function checkCount(faults: readonly (FaultEntry | undefined)[], untilUs: number): Diagnostic[] {
  let count = 0;
  for (const [index, fault] of faults.entries()) {
    count += fault === undefined ? 0 : countInjections(fault, untilUs);
    if (count > MAX_PLANNED_FAULTS)
      return [
        { path: ["faults", index], problem: `the scenario schedules more than ${MAX_PLANNED_FAULTS} faults` },
      ];
  }
  return [];
}

function checkNemesisCount(nemesis: Nemesis, untilUs: number): Diagnostic[] {
  const expectedFaults = expectedNemesisFaults(nemesis, untilUs);
  if (expectedFaults <= MAX_NEMESIS_FAULTS) return [];
  const problem = `the nemesis would generate ${Math.round(expectedFaults)} faults, more than ${MAX_NEMESIS_FAULTS}`;
  return [{ path: ["nemesis", "every"], problem }];
}

function checkTiming({ at, every, until }: FaultEntry, untilUs: number, path: Path): Diagnostic[] {
  const problems: Diagnostic[] = [];
  const firstUs = earliestUs(at);
  const first = `the fault is at ${formatDuration(firstUs)}`;
  if (firstUs >= untilUs) {
    problems.push({
      path: [...path, "at"],
      problem: `${first}, but the run ends at ${formatDuration(untilUs)}`,
      accepted: [`a time before ${formatDuration(untilUs)}`],
    });
  }
  if (until !== undefined && every === undefined) {
    problems.push({
      path: [...path, "until"],
      atKey: true,
      problem: `"until" requires "every", because it ends the repetitions`,
    });
  } else if (until !== undefined && firstUs >= until) {
    problems.push({
      path: [...path, "until"],
      problem: `${first}, but "until" is ${formatDuration(until)}, so the fault never takes effect`,
      accepted: [`a time after ${formatDuration(firstUs)}`],
    });
  }
  return problems;
}

function checkNode(named: NamedNode, nodes: Nodes, path: Path): Diagnostic[] {
  const { name, at, onlyClients } = named;
  // Region names are replaced by their members before validation. A region name remains only if the region has no
  // member of the kind that this fault requires (clients or replicas).
  if (nodes.regions.includes(name) && !nodes.replicas.includes(name) && (onlyClients || named.onlyReplicas)) {
    const problem = `the region "${name}" has no ${onlyClients ? "clients" : "replicas"}`;
    return nodes.areClientsKnown ? [{ path: [...path, ...at], problem, found: name }] : [];
  }
  return onlyClients ? checkClient(named, nodes, path) : checkAnyNode(named, nodes, path);
}

function checkClient({ name, at }: NamedNode, nodes: Nodes, path: Path): Diagnostic[] {
  const { groups, clients, areClientsKnown } = nodes;
  const accepted = [...groups.flatMap((group) => group.name ?? []), ...clients, ...nodes.regions];
  if (accepted.includes(name) || !areClientsKnown) return [];
  return [unknownAt([...path, ...at], "client", name, accepted)];
}

function checkAnyNode(
  { name, at, onlyReplicas, onlyNames }: NamedNode,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  const { systems, groups, replicas, clients, areClientsKnown } = nodes;
  // Fast path: building the list of accepted names for each of many faults is slow.
  if (replicas.includes(name)) return [];
  const errorPath = [...path, ...at];
  const isInGroup = at[0] === "partition";
  const keywords = onlyNames ? [] : SELECTOR_KEYWORDS.filter((word) => isInGroup || word !== "rest");
  const named = onlyNames ? [] : systems.flatMap((system) => selectorsOf(system));
  const callers = groups.flatMap((group) => group.name ?? []);
  const accepted = [
    ...replicas,
    ...named,
    ...(onlyReplicas ? [] : [...clients, ...callers]),
    ...nodes.regions,
    ...keywords,
  ];
  if (accepted.includes(name)) return [];
  if (name === "rest" && !onlyNames) {
    const problem = `"rest" is allowed only in the groups of a partition`;
    return [{ path: errorPath, problem, found: name, accepted }];
  }
  if ([...clients, ...callers].includes(name)) {
    const is = clients.includes(name) ? "is a client" : "are clients";
    const problem = `"${name}" ${is}; this fault applies only to replicas`;
    return [{ path: errorPath, problem, found: name, accepted }];
  }
  return areClientsKnown || onlyReplicas ? [unknownAt(errorPath, "node", name, accepted)] : [];
}

/** Returns the selectors for a named system, such as `store` and `store.leader`. */
function selectorsOf({ name, program }: System): string[] {
  if (name === undefined) return [];
  const roles = program.replication?.roleOf === undefined ? [] : ["leader", "follower", "followers"];
  return [name, ...[...roles, "random"].map((word) => `${name}.${word}`)];
}

/**
 * Reports nodes that are certain to be in two groups of a partition. `leader` and `random` are resolved only when the
 * fault takes effect.
 */
function checkGroups(fault: FaultEntry, path: Path): Diagnostic[] {
  if (!("partition" in fault) || typeof fault.partition === "string") return [];
  const taken = new Set<string>();
  return fault.partition.flatMap((group, index) => {
    const errorPath = [...path, "partition", index];
    const shared = group.find((name) => taken.has(name) && name !== "random");
    for (const name of group) taken.add(name);
    if (shared !== undefined)
      return [{ path: errorPath, problem: `"${shared}" is in two groups of the partition`, found: shared }];
    if (!group.includes("all")) return [];
    return [{ path: errorPath, problem: `"all" leaves no replica for the other groups`, found: "all" }];
  });
}

/** Selectors that can resolve to different nodes at the two ends of a link. */
const MULTI_NODE_SELECTORS = ["random", "followers", "all", "rest"];

function checkLinkEndpoints(fault: FaultEntry, path: Path): Diagnostic[] {
  for (const [key, ends] of Object.entries(fault)) {
    if (!isLink(ends)) continue;
    const names = new Set([...ends.from, ...ends.to]);
    const [name] = names;
    if (names.size === 1 && !MULTI_NODE_SELECTORS.includes(name!))
      return [{ path: [...path, key], atKey: true, problem: `there is no link from "${name}" to itself` }];
  }
  return [];
}

function isLink(
  value: unknown,
): value is { readonly from: readonly string[]; readonly to: readonly string[] } {
  return typeof value === "object" && value !== null && "from" in value && "to" in value;
}

function checkSlowness(fault: FaultEntry, path: Path): Diagnostic[] {
  if (!("slow-link" in fault || "slow-node" in fault || "disk-slow" in fault)) return [];
  if (fault.factor !== 1 || fault.add !== 0) return [];
  const key = "slow-link" in fault ? "slow-link" : "slow-node" in fault ? "slow-node" : "disk-slow";
  const problem = `"${key}" needs a "factor" other than 1 or an "add" above 0`;
  return [{ path: [...path, key], atKey: true, problem }];
}
