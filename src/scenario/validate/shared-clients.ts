/** Rejects the settings whose meaning would change because the clients of a large group share a node. */
import { groupDigits } from "../../base/index.ts";
import { MAX_CLIENT_NODES } from "../../workloads/index.ts";
import { linkOverrides } from "../compile/network.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { findSystem, type ClientGroup } from "../topology/systems.ts";

/** The link settings that make the messages of one sender affect each other. */
const STATEFUL_LINK_KEYS = ["fifo", "bandwidth", "connections"] as const;

export function checkSharedClients(sections: Sections, nodes: Nodes): Diagnostic[] {
  return nodes.groups
    .filter(({ count, clients }) => count > clients.length)
    .flatMap((group) => {
      const refuse = (path: Path, resource: string): Diagnostic => ({
        path,
        atKey: true,
        problem: `${describeSharing(group)}, so they cannot each have their own ${resource}`,
        accepted: [`groups of at most ${groupDigits(MAX_CLIENT_NODES)} clients`],
      });
      return [
        ...(group.discovery === undefined
          ? []
          : [refuse([...group.path, "discovery"], "subscription or cached answers")]),
        ...cpuSettings(group, sections, nodes).map((path) => refuse(path, "CPU")),
        ...statefulLinks(group, sections, nodes).map((path) =>
          refuse(path, `link with \`${path.at(-1)}\`; use \`network.links\` to set it only between systems`),
        ),
      ];
    });
}

/** If a diagnostic reports an unknown name that is a client on a shared node, explains why it cannot be named. */
export function explainSharedName(diagnostic: Diagnostic, { groups }: Nodes): Diagnostic {
  const { found = "", problem, path, atKey = false } = diagnostic;
  const group = groups.find(({ name = "c", count, clients }) => {
    const number = found.startsWith(name) ? found.slice(name.length) : "";
    return count > clients.length && /^[1-9]\d*$/.test(number) && Number(number) <= count;
  });
  if (group === undefined || !problem.startsWith("unknown")) return diagnostic;
  return {
    path,
    atKey,
    found,
    problem: `${describeSharing(group)}, so "${found}" cannot be named; move that client to its own group`,
  };
}

function describeSharing({ name = "workload", count }: ClientGroup): string {
  return `the ${groupDigits(count)} clients of "${name}" share one node`;
}

function cpuSettings({ name, clients }: ClientGroup, { faults = [] }: Sections, { systems }: Nodes): Path[] {
  const node = clients[0]!;
  return [
    ...systems.flatMap(({ path, settings: { cpuPerEvent } }) =>
      typeof cpuPerEvent !== "number" && Object.hasOwn(cpuPerEvent, node) ? [[...path, "cpuPerEvent"]] : [],
    ),
    ...faults.flatMap((fault, index) =>
      fault !== undefined &&
      "slow-node" in fault &&
      fault["slow-node"].some((word) => word === name || word === node)
        ? [["faults", index, "slow-node"]]
        : [],
    ),
  ];
}

/** Returns the paths of the stateful link settings that apply between a group and any replica that it calls. */
function statefulLinks({ clients, calls }: ClientGroup, sections: Sections, nodes: Nodes): Path[] {
  const { network } = sections;
  const called = new Set(findSystem(nodes.systems, calls)?.replicas);
  if (network === undefined || !nodes.areClientsKnown) return [];
  const node = nodes.replicas.length + nodes.clients.indexOf(clients[0]!);
  const replicas = nodes.replicas.flatMap((name, id) => (called.has(name) ? id : []));
  const overrides = linkOverrides({ ...nodes, document: { ...sections, network } });
  const pathOf = (link: object): Path => {
    if (link === network) return ["network"];
    return link === network.clients
      ? ["network", "clients"]
      : ["network", "links", network.links.indexOf(link as never)];
  };
  return STATEFUL_LINK_KEYS.flatMap((key) => {
    const sources = (["from", "to"] as const).flatMap((end) => {
      const byReplica = new Map<number, (typeof overrides)[number]["link"]>(
        replicas.map((id) => [id, network]),
      );
      for (const override of overrides)
        if (override.link[key] !== undefined && override[end].includes(node))
          for (const id of override[end === "from" ? "to" : "from"])
            if (byReplica.has(id)) byReplica.set(id, override.link);
      return Array.from(byReplica.values());
    });
    return Array.from(new Set(sources)).flatMap((link) => (link[key] ? [[...pathOf(link), key]] : []));
  });
}
