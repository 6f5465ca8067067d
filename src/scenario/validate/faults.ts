import type * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { isRandom, SELECTOR_KEYWORDS } from "../../runtime/index.ts";
import { systemsSelectedBy, type Nodes, type Sections } from "../parse/parsed-sections.ts";
import {
  countInjections,
  earliestUs,
  MAX_PLANNED_FAULTS,
  nodesNamedBy,
  type NamedNode,
} from "../compile/fault-plan.ts";
import type { FaultEntry, Nemesis } from "../schema/fault-schema.ts";
import { findExcessFailures, MAX_FAILURES } from "../compile/failures.ts";
import { expectedNemesisFaults, MAX_NEMESIS_FAULTS } from "../compile/nemesis.ts";
import type { Path } from "../parse/source-location.ts";
import { serviceSupport } from "../programs.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import { replicaGroupsOf, shardsOf, type System } from "../topology/systems.ts";
import type { WorkloadKind } from "../../workloads/index.ts";
import { ruleActionsOf } from "../compile/fault-plan.ts";
import { checkReconfigure } from "./reconfigure.ts";
import { acceptsOperation, workloadOf } from "../compile/workload.ts";

/** Reports faults that use unknown names, never take effect, or change nothing. */
export function checkFaults(sections: Sections, nodes: Nodes, data: unknown): Diagnostic[] {
  const { faults = [], nemesis, run } = sections;
  return [
    ...checkCount(faults, run?.until ?? 0),
    ...(nemesis === undefined ? [] : checkNemesisCount(nemesis, run?.until ?? 0)),
    ...checkFailureCount(nodes.systems, run?.until ?? 0),
    ...faults.flatMap((fault, index) => {
      const path = ["faults", index];
      if (fault === undefined) return [];
      return [...checkTiming(fault, run?.until ?? Infinity, path), ...checkFault(fault, nodes, path, data)];
    }),
    ...ruleActionsOf(sections).flatMap(({ fault, path }) => checkFault(fault, nodes, path, data)),
  ];
}

function checkFault(fault: FaultEntry, nodes: Nodes, path: Path, data: unknown): Diagnostic[] {
  if (
    "reconfigure" in fault &&
    fault.reconfigure.includes("network") &&
    nodes.systems.every(({ name }) => name !== "network")
  ) {
    const problem =
      'the network cannot be reconfigured during a run: use a "slow-link", "packet-loss", "cut" or "partition" fault. To compare settings of its connections, use --set';
    return [{ path: [...path, "reconfigure"], problem }];
  }
  return [
    ...(nodes.areReplicasKnown ? nodesNamedBy(fault).flatMap((named) => checkNode(named, nodes, path)) : []),
    ...checkGroups(fault, path),
    ...checkLinkEndpoints(fault, path),
    ...checkSlowness(fault, path),
    ...("reconfigure" in fault
      ? checkReconfigure(fault, nodes, path, data)
      : checkTargetedFault(fault, nodes, path)),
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

function checkFailureCount(systems: readonly System[], untilUs: number): Diagnostic[] {
  const system = findExcessFailures(systems, untilUs);
  if (system === undefined) return [];
  const reserved =
    system.settings.replicaSet === undefined ? "" : ' lower "maxReplicas" (reserved nodes count too),';
  const problem = `the run would have more than ${MAX_FAILURES} random failures; raise "mtbf",${reserved} or shorten the run`;
  return [{ path: [...system.path, "failures", "mtbf"], problem }];
}

function checkTiming({ at, every, until, disabled }: FaultEntry, untilUs: number, path: Path): Diagnostic[] {
  const problems: Diagnostic[] = [];
  const firstUs = earliestUs(at);
  const first = `the fault is at ${formatDuration(firstUs)}`;
  if (firstUs >= untilUs && !disabled) {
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
  // Report a region that has no nodes of the kind that this fault requires (clients or replicas). All other region
  // names were replaced by their members before validation.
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
  if (!onlyNames && systems.some((one) => name.startsWith(one.name ?? "") && selectorsOf(one).includes(name)))
    return [];
  const errorPath = [...path, ...at];
  const isInGroup = at[0] === "partition";
  const keywords = onlyNames ? [] : SELECTOR_KEYWORDS.filter((word) => isInGroup || word !== "rest");
  const named = onlyNames
    ? []
    : [...systems.flatMap((system) => selectorsOf(system)), ...replicaGroupsOf(systems).keys()];
  const callers = groups.flatMap((group) => group.name ?? []);
  const accepted = [
    ...replicas,
    ...named,
    ...(onlyReplicas ? [] : [...clients, ...callers]),
    ...nodes.regions,
    ...keywords,
  ];
  if (accepted.includes(name)) return [];
  const shards = shardsOf(systems).get(name.replace(/\.random$/, ""));
  if (shards !== undefined && !onlyNames) {
    const problem = `"${name}" is ambiguous, because the system has shards; name one of them`;
    return [{ path: errorPath, problem, accepted: shards.map((shard) => `${shard.name!}.random`) }];
  }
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
  if (name === undefined || program.sharding !== undefined) return [];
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
    const shared = group.find((name) => taken.has(name) && !isRandom(name));
    for (const name of group) taken.add(name);
    if (shared !== undefined)
      return [{ path: errorPath, problem: `"${shared}" is in two groups of the partition`, found: shared }];
    if (!group.includes("all")) return [];
    return [
      {
        path: errorPath,
        problem: `"all" cannot be used in a partition group, because the other groups would have no replicas`,
        found: "all",
      },
    ];
  });
}

/**
 * The node selectors that may be used at both ends of one link, besides `random` and `shop.random`, because the two
 * ends can still be different nodes. Using any other name at both ends is an error.
 */
const MULTI_NODE_SELECTORS = ["followers", "all", "rest"];

function checkLinkEndpoints(fault: FaultEntry, path: Path): Diagnostic[] {
  for (const [key, ends] of Object.entries(fault)) {
    if (!isLink(ends)) continue;
    const names = new Set([...ends.from, ...ends.to]);
    const [name] = names;
    if (names.size === 1 && !isRandom(name!) && !MULTI_NODE_SELECTORS.includes(name!))
      return [
        {
          path: [...path, key],
          atKey: true,
          problem: `a link must connect two different nodes, but both ends are "${name}"`,
        },
      ];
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

/** Reports faults that target an unknown or unsupported client, operation, setting, timer or message. */
function checkTargetedFault(fault: FaultEntry, nodes: Nodes, path: Path): Diagnostic[] {
  if ("operation" in fault) return checkOperation(fault, nodes, path);
  if ("scale" in fault || "deploy" in fault)
    return nodes.areReplicasKnown ? serviceSupport!.checkAction(fault, nodes, path) : [];
  if ("reshard" in fault)
    return nodes.areReplicasKnown ? serviceSupport!.checkReshard(fault, nodes, path) : [];
  if ("admin" in fault) return checkCommandTargets(fault, nodes, path);
  if ("deliver" in fault) return checkType(fault.type, nodes, path);
  if ("fire-timer" in fault) return checkTimer(fault, nodes, path);
  if (!("drop-message" in fault || "delay-message" in fault)) return [];
  return [...checkSent(fault, path), ...checkType(fault.type, nodes, path)];
}

function checkOperation(
  { operation: client, do: requested }: Extract<FaultEntry, { operation: string }>,
  { groups, clients, areClientsKnown }: Nodes,
  path: Path,
): Diagnostic[] {
  if (!areClientsKnown) return [];
  const errorPath = [...path, "operation"];
  if (groups.length === 0)
    return [
      { path: errorPath, problem: "there are no clients: the scenario has no workload", found: client },
    ];
  const own = groups.filter((group) => group.clients.includes(client));
  const kinds = (own.length === 0 ? groups : own).map(({ workload }) => workloadOf(workload));
  return [
    ...(own.length > 0 ? [] : [unknownAt(errorPath, "client", client, clients)]),
    ...(kinds.some((kind) => acceptsOperation(kind, requested))
      ? []
      : [wrongOperation(requested, kinds, path)]),
  ];
}

/** Reports an operation that these clients do not support, or that uses the syntax of another workload. */
function wrongOperation(requested: object, kinds: readonly WorkloadKind[], path: Path): Diagnostic {
  const [name, input] = Object.entries(requested)[0] as [string, unknown];
  const errorPath = [...path, "do", name];
  const forms = kinds.flatMap(({ operations }) => operations[name]?.shape[name] ?? []);
  if (forms.length > 0) {
    const problem = `${name} has a different syntax for these clients`;
    const accepted = forms.map((form) => (form as z.ZodType).description ?? "");
    return { path: errorPath, problem, found: JSON.stringify(input), accepted };
  }
  const known = kinds.flatMap(({ operations }) => Object.keys(operations));
  return { ...unknownAt(errorPath, "operation", name, known), atKey: true };
}

/** Rejects a `target` that names more nodes than the command accepts. */
function checkCommandTargets(
  { admin, command, target }: Extract<FaultEntry, { admin: readonly string[] }>,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  const program = admin
    .flatMap((selector) => systemsSelectedBy(selector, nodes))
    .find((system) => system.program.admin?.commands?.includes(command) === true)?.program;
  if (target === undefined || program === undefined || program.admin?.commandTargets === "many") return [];
  if (program.admin?.groupCommands?.includes(command) === true) return [];
  const errorPath = [...path, "target"];
  if (
    program.admin?.commandTargets === undefined ||
    program.admin.targetlessCommands?.includes(command) === true
  )
    return [{ path: errorPath, atKey: true, problem: `the command "${command}" takes no "target"` }];
  const isGroup = (selector: string): boolean =>
    /^all$|(^|\.)followers$/.test(selector) ||
    nodes.systems.some(({ name, replicas }) => name === selector && replicas.length > 1);
  if (new Set(target).size === 1 && !isGroup(target[0]!)) return [];
  const problem = `the command "${command}" takes one node, but "target" names several`;
  return [
    { path: errorPath, problem, found: target.join(", "), accepted: ["one node", "follower", "random"] },
  ];
}

function checkTimer(
  { "fire-timer": fire, timer }: Extract<FaultEntry, { "fire-timer": readonly string[] }>,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  if (nodes.systems.length === 0 || fire.some((name) => nodes.clients.includes(name))) return [];
  const known = fire.flatMap((selector) =>
    systemsSelectedBy(selector, nodes).flatMap(({ program }) => program.timers),
  );
  return known.includes(timer) ? [] : [unknownAt([...path, "timer"], "timer", timer, [...new Set(known)])];
}

type MessageEntry = Extract<FaultEntry, { sent: number }>;

/**
 * Checks that the message is sent strictly before the fault. A fault runs before all other events with the same
 * timestamp, so a message sent at that time is not yet in flight.
 */
function checkSent({ at, sent }: MessageEntry, path: Path): Diagnostic[] {
  const atUs = earliestUs(at);
  if (at.kind !== "constant" || sent < atUs) return [];
  const problem = `the message is sent at ${formatDuration(sent)}, not before the fault at ${formatDuration(atUs)}`;
  return [{ path: [...path, "sent"], problem, accepted: [`a time before ${formatDuration(atUs)}`] }];
}

function checkType(type: string | undefined, { systems, groups }: Nodes, path: Path): Diagnostic[] {
  if (type === undefined || systems.length === 0) return [];
  const sent = systems.flatMap(({ program }) => Object.keys(program.messages));
  const known = [...new Set([...sent, ...(groups.length === 0 ? [] : ["Request"])])];
  return known.includes(type) ? [] : [unknownAt([...path, "type"], "message type", type, known)];
}
