import { styleOfRole } from "../common/role-style.ts";
import { groupsOf } from "../../run/data/groups.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import {
  clientFaults,
  linkFaults,
  messageFaults,
  nodeFaults,
  leaderCommands,
  systemFaults,
  type FaultChoice,
} from "./fault-entries.ts";
import type { FaultTarget } from "./fault-menu-store.ts";

const MAX_TRANSFER_TARGETS = 6;

/** Returns the faults available for a target at the playhead, in menu groups. */
export function choicesFor(target: FaultTarget, names: readonly string[]): FaultChoice[][] {
  const atUs = Math.ceil(playheadNow().timeUs);
  const { data, info, frame } = runNow();
  const links = frame?.links ?? [];
  const active = new Set(links.map(({ kind }) => kind));
  if (target.kind === "link") {
    const ends = [target.from, target.to];
    const localLinks = links.filter(({ from, to }) => ends.includes(from) && ends.includes(to));
    const kinds = new Set(localLinks.map(({ kind }) => kind));
    return linkFaults(names[target.from] ?? "", names[target.to] ?? "", atUs, kinds, active);
  }
  if (target.kind === "message") {
    const [from = "", to = ""] = [names[target.from], names[target.to]];
    const type = info?.tags[target.tag]?.name ?? "";
    return messageFaults({ from, to, type, sentUs: target.sentUs }, atUs);
  }
  if (target.kind === "system") {
    const nodes = info?.nodes ?? [];
    const groups = groupsOf(nodes).filter(
      ({ name, calls }) => name !== target.name && (calls ?? target.name) === target.name,
    );
    const hasRoles = nodes.some(
      ({ group }, id) => group === target.name && data?.nodes.at(id, playheadNow().event).role,
    );
    return systemFaults(
      target.name,
      groups.map(({ name }) => name),
      hasRoles,
      atUs,
    );
  }
  if (target.kind !== "node") return [];
  if (info?.nodes[target.node]?.kind === "client") {
    const firstOperation = data?.operations.ofNode(target.node)[0] ?? data?.operations.all[0];
    return clientFaults(
      names[target.node] ?? "",
      firstOperation?.key || "x",
      atUs,
      info.nodes[target.node]?.workload ?? "",
    );
  }
  const { event } = playheadNow();
  const name = names[target.node] ?? "";
  const phase = data?.nodes.at(target.node, event);
  const groups = nodeFaults(name, phase?.status ?? "up", active, atUs);
  if (phase?.status !== "up" || styleOfRole(phase.role) !== "leader") return groups;
  const system = info?.nodes[target.node]?.group;
  const others =
    info?.nodes.filter((node) => node.kind === "replica" && node.name !== name && node.group === system) ??
    [];
  const transferTargets = others.slice(0, MAX_TRANSFER_TARGETS).map((node) => node.name);
  return [...groups, leaderCommands(name, transferTargets)];
}
