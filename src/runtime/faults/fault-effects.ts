import { ALREADY_ENDED } from "../../base/index.ts";
import { NO_NODE } from "../../kernel/index.ts";
import { stepClock } from "../node/clock.ts";
import type { Cluster } from "../cluster.ts";
import type { Fault } from "./fault.ts";
import { scheduleCausedFault, type FaultPayload } from "./fault-schedule.ts";
import { sendAdminCommand, execute, invoke, splitSettings } from "../node/lifecycle.ts";
import { completeSettings, currentOptions, hasPart, partsOfSettings } from "../node/settings.ts";
import { addOutage, endOutages, type Outage } from "./outages.ts";
import { affectMessages, takeStep } from "./pending-events.ts";
import { endsOf, hasLink, isEmpty, linksAcross, linksBetween, type LinkSet } from "../network/link-set.ts";
import type { Condition } from "../network/network.ts";
import { countClients, type Node } from "../node/node.ts";
import type { FaultNote } from "../recording/recorder.ts";
import { resolveEnds, resolveGroups, resolveNodes } from "./select-nodes.ts";
import { ENDLESS_STALL_US } from "../node/disk.ts";
import { needsConfirmation, UNUSED_REASONS } from "./unused-faults.ts";

/**
 * An action that reverts a fault, with its node selectors already resolved. The event that ends a fault carries a list
 * of these actions.
 */
export type Effect =
  | { readonly do: "release"; readonly node: number; readonly outage: number }
  | { readonly do: "lift"; readonly condition: number };

/**
 * Starts a fault, or ends a temporary one. Records a `fault` note and later a `fault-end` note with the same value, so
 * that timelines can draw the span.
 */
export function applyFault(cluster: Cluster, payload: FaultPayload): void {
  for (const { id, spec } of nodesChangedBy(cluster, payload)) {
    cluster.samples.beforeChange(id, cluster.nowUs);
    if (spec.slot !== undefined) cluster.samples.beforeChange(spec.slot.controller, cluster.nowUs);
  }
  if (payload.planned === undefined) {
    const { effects = [], text, id } = payload;
    const hasEnded = !effects.some((effect) => isActive(cluster, effect));
    for (const effect of effects) undo(cluster, effect);
    cluster.recorder.note(NO_NODE, "fault-end", hasEnded ? text + ALREADY_ENDED : text, id);
    return;
  }
  const { fault, requiresReplicaOn } = payload.planned;
  const host = requiresReplicaOn === undefined ? undefined : cluster.nodeNamed(requiresReplicaOn)!;
  if (host?.phase === "gone" || host?.outages.some(({ kind }) => kind === "down")) return;
  const id = ++cluster.conditionCount;
  const reason = UNUSED_REASONS[fault.do];
  if (reason !== undefined) cluster.recorder.unusedFaults.set(id, reason);
  const { missed } = payload;
  const impact: Impact = missed === undefined ? startFault(cluster, fault, id) : { nodes: [], missed };
  const { undoEffects = [], affectedLabel, ...details } = impact;
  const found = details.missed ?? affectedLabel;
  const text = found === undefined ? payload.text : `${payload.text} [${found}]`;
  const { issuer } = payload;
  cluster.recorder.noteFault({ fault, ...details, ...(issuer !== undefined && { issuer }) }, text, id);
  if ("forUs" in fault && fault.forUs !== undefined && undoEffects.length > 0) {
    scheduleCausedFault(cluster, fault.forUs, { text: `end of ${payload.text}`, effects: undoEffects, id });
  }
}

/** Returns all nodes, except for the crash of one named node or the end of outages. A large fleet has thousands of those. */
function nodesChangedBy(cluster: Cluster, { planned, effects }: FaultPayload): readonly Node[] {
  if (effects?.every((effect) => effect.do === "release"))
    return effects.map(({ node }) => cluster.nodes[node]!);
  const names = planned?.fault.do === "crash" ? planned.fault.nodes : [];
  const named = names.length === 1 ? cluster.nodeNamed(names[0]!) : undefined;
  return named === undefined ? cluster.nodes : [named];
}

/** The effect of a fault at the time it starts. */
interface Impact extends Omit<FaultNote, "fault"> {
  readonly undoEffects?: readonly Effect[];
  /**
   * Names of the affected nodes or messages, for the timeline label. Undefined if the fault already names them
   * explicitly.
   */
  readonly affectedLabel?: string | undefined;
}

function startFault(cluster: Cluster, fault: Fault, id: number): Impact {
  switch (fault.do) {
    case "crash":
      return startOutage(cluster, fault.nodes, { id, kind: "down" });
    case "restart":
      return endOutagesOfKind(cluster, fault.nodes, "down");
    case "pause":
      return startOutage(cluster, fault.nodes, { id, kind: "paused" });
    case "resume":
      return endOutagesOfKind(cluster, fault.nodes, "paused");
    case "heal":
      return heal(cluster, fault.what);
    case "reseed":
      cluster.kernel.streams.reseed(fault.seed);
      for (const node of cluster.nodes)
        if (node.status === "up") node.program.timing?.onReseed?.(node.state, cluster.contexts[node.id]!);
      return { nodes: [] };
    case "clock-step":
      return onNodes(cluster, fault.nodes, (node) => {
        stepClock(node.clock, cluster.nowUs, fault.byUs);
        if (fault.byUs !== 0) node.unreadClockFaults = [...node.unreadClockFaults, id];
      });
    case "clock-drift":
      return startOutage(cluster, fault.nodes, { id, kind: "drift", ppm: fault.ppm });
    case "disk-stall": {
      const untilUs = fault.forUs === undefined ? ENDLESS_STALL_US : cluster.nowUs + fault.forUs;
      return startOutage(cluster, fault.nodes, { id, kind: "stall", untilUs });
    }
    case "disk-slow": {
      const { factor, addUs } = fault;
      return startOutage(cluster, fault.nodes, { id, kind: "slow-disk", factor, addUs });
    }
    case "disk-lose-writes":
      return startOutage(cluster, fault.nodes, { id, kind: "lie" });
    case "slow-node":
      return startOutage(cluster, fault.nodes, {
        id,
        kind: "cost",
        costUs: fault.costUs,
        factor: fault.factor,
      });
    case "load": {
      const clients = resolveNodes(cluster, fault.nodes).filter(
        ({ program }) => program.client?.onLoad !== undefined,
      );
      const impact = startOutage(cluster, fault.nodes, {
        id,
        kind: "load",
        perUs: fault.perUs / countClients(clients),
        rampUs: fault.rampUs,
        sinceUs: cluster.nowUs,
      });
      if (clients.length === 0) return { ...impact, missed: "these clients have no `rate` to change" };
      const haveFinished = clients.every(
        ({ program, state, status }) =>
          status !== "down" && program.client?.hasFinished?.(state, cluster.nowUs),
      );
      return haveFinished
        ? { ...impact, missed: "these clients have reached their `maxOperations` or `until`" }
        : impact;
    }
    case "reconfigure": {
      const found = resolveNodes(cluster, fault.nodes);
      if (found.length === 0) return { nodes: [], missed: explainNoMatch(cluster, fault.nodes) };
      const listedFor = settingsByNode(cluster, fault.written ?? fault.nodes, fault.settings);
      const nodes = found.filter((node) => node.phase !== "gone" || Object.keys(listedFor(node)).length > 0);
      const restarts = fault.restart !== undefined;
      const acceptedBy = (node: Node) =>
        restarts ? listedFor(node) : splitSettings(node, listedFor(node)).live;
      const hasSettings = (node: Node, settings: Readonly<Record<string, unknown>>): boolean =>
        partsOfSettings(node.program, settings).every((part) => hasPart(node, part));
      if (!restarts && nodes.every((node) => hasSettings(node, listedFor(node))))
        return { nodes: idsOf(nodes), missed: "the settings already have these values" };
      const differing = nodes.filter((node) => !hasSettings(node, acceptedBy(node)));
      const waits = differing.flatMap((node) =>
        partsOfSettings(node.program, acceptedBy(node)).flatMap((part) =>
          hasPart(node, part) ? [] : [node.program.config?.whyPending?.(part)],
        ),
      );
      if (waits.length > 0 && !waits.includes(undefined)) cluster.recorder.unusedFaults.set(id, waits[0]!);
      else if (differing.length > 0 && differing.every(({ status }) => status !== "up"))
        cluster.recorder.unusedFaults.set(
          id,
          differing.every(({ phase }) => phase === "gone") ? NO_REPLICA : NOT_APPLIED,
        );
      return affectNodes(nodes, fault.nodes, (node) =>
        restarts
          ? restartWith(cluster, node, acceptedBy(node), id)
          : reconfigureNode(node, acceptedBy(node), id),
      );
    }
    case "scale":
    case "deploy":
    case "reshard": {
      const { affectedLabel: _, ...impact } = onNodes(
        cluster,
        fault.nodes,
        ({ status, program, state, context }) =>
          status === "up" &&
          (fault.do === "reshard"
            ? program.sharding!.onReshard(state, fault.change, context)
            : program.controller!.onAction(state, fault, context)),
      );
      return impact;
    }
    case "admin":
      return sendCommand(cluster, fault, id);
    case "operation":
      return onNodes(cluster, fault.nodes, (node) => invoke(cluster, node, fault));
    case "drop-message":
    case "delay-message": {
      const kinds = affectMessages(cluster, fault);
      const nodes = idsOf([...resolveNodes(cluster, fault.from), ...resolveNodes(cluster, fault.to)]);
      if (kinds.length === 0) return { nodes, missed: "no such message is in flight" };
      return { nodes, affectedLabel: kinds.join(" ") === fault.type ? undefined : kinds.join(" ") };
    }
    case "deliver": {
      const nodes = idsOf(resolveNodes(cluster, [...fault.from, ...fault.to]));
      return takeStep(cluster, fault) === undefined ? { nodes, missed: NOTHING_PENDING } : { nodes };
    }
    case "fire-timer":
    case "sync": {
      const targets = resolveNodes(cluster, fault.nodes);
      const taken = targets.filter(
        ({ name }) => takeStep(cluster, { ...fault, nodes: [name] }) !== undefined,
      );
      return taken.length === 0
        ? { nodes: idsOf(targets), missed: NOTHING_PENDING }
        : { nodes: idsOf(taken) };
    }
    default:
      return startLinkFault(cluster, fault, id);
  }
}

const NOTHING_PENDING = "no matching event is pending";
const NO_REPLICA = "no replica has started with these settings";
const NOT_APPLIED = "the node was down or paused, and did not restart or resume with these settings";

/**
 * Sends an admin command once for each node in `target`, or once for all if it is a group command. The fault is
 * reported as skipped only if none of these commands has an effect.
 */
function sendCommand(
  cluster: Cluster,
  { nodes, request, target: about }: Extract<Fault, { do: "admin" }>,
  id: number,
): Impact {
  const targets = idsOf(resolveNodes(cluster, about));
  if (about.length > 0 && targets.length === 0) return { nodes: [], missed: explainNoMatch(cluster, about) };
  const commands: [node: number, about?: number][] = [];
  const impact = onNodes(cluster, nodes, (node) => {
    const isSingle = targets.length === 0 || node.program.admin?.groupCommands?.includes(request) === true;
    const reasons = (isSingle ? [targets] : targets.map((target) => [target])).map((group) => {
      const reason = sendAdminCommand(cluster, node, request, group, id);
      if (reason !== undefined) return reason;
      if (group.length === 0) commands.push([node.id]);
      for (const target of group) commands.push([node.id, target]);
      return undefined;
    });
    return reasons.includes(undefined) ? undefined : reasons[0];
  });
  return { ...impact, commands };
}

type LinkFault = Extract<
  Fault,
  { do: "isolate" | "partition" | "cut" | "slow-link" | "packet-loss" | "duplicate" | "reorder" }
>;

function startLinkFault(cluster: Cluster, fault: LinkFault, id: number): Impact {
  const condition = toCondition(cluster, fault, id);
  cluster.network.addCondition(condition);
  const undoEffects: readonly Effect[] = [{ do: "lift", condition: id }];
  const { groups, links } = condition;
  if (isEmpty(links)) return { undoEffects, nodes: [], missed: explainNoLink(cluster, fault) };
  const nodes = endsOf(links);
  if ("from" in fault) {
    // A fault with `from` and `to` affects the link from every sender to every receiver. The receivers can therefore be
    // listed by looking at the first sender alone.
    const senders = nodes.filter((node) => links[node] !== undefined);
    return {
      undoEffects,
      nodes,
      senders,
      receivers: nodes.filter((node) => hasLink(links, senders[0]!, node)),
    };
  }
  if (groups === undefined) return { undoEffects, nodes };
  const words = groups.map((group) => listNames(group.map((node) => cluster.nodes[node]!))).join(" | ");
  const isNamed = fault.do === "partition" && formatGroups(fault.groups) === words;
  return { undoEffects, nodes, groups, affectedLabel: isNamed ? undefined : words };
}

function explainNoLink(cluster: Cluster, fault: LinkFault): string {
  if (fault.do === "isolate" && resolveNodes(cluster, fault.nodes).length > 0)
    return "there is no other replica, and `isolate` does not cut a node off from its clients";
  const selectors = selectorsOf(fault);
  return selectors.includes("all") && resolveNodes(cluster, ["all"]).length === 1
    ? "there is only one replica, and `all` does not include clients"
    : explainNoMatch(cluster, selectors);
}

function formatGroups(groups: Extract<Fault, { do: "partition" }>["groups"]): string {
  return typeof groups === "string" ? groups : groups.map((group) => group.join(" ")).join(" | ");
}

function selectorsOf(fault: LinkFault): readonly string[] {
  if ("from" in fault) return [...fault.from, ...fault.to];
  if (fault.do === "isolate") return fault.nodes;
  return typeof fault.groups === "string" ? [] : fault.groups.flat();
}

/** Returns the reason why a selector matches nothing. */
function explainNoMatch(cluster: Cluster, selector: readonly string[]): string {
  return selector.includes("leader") && resolveNodes(cluster, ["leader"]).length === 0
    ? "there is no leader"
    : "there is no such node or link";
}

function idsOf(nodes: readonly Node[]): readonly number[] {
  return Array.from(new Set(nodes.map(({ id }) => id)));
}

function toCondition(cluster: Cluster, fault: LinkFault, id: number): Condition {
  const count = cluster.nodes.length;
  if (fault.do === "isolate") {
    const inside = new Set(resolveNodes(cluster, fault.nodes));
    const outside = cluster.nodes.filter((node) => node.isReplica && !inside.has(node));
    const groups = [...[...inside].map((node) => [node.id]), outside.map((node) => node.id)];
    return { id, kind: "partition", groups, links: linksBetween(groups, count) };
  }
  if (fault.do === "partition") return { id, kind: "partition", ...partitionLinks(cluster, fault.groups) };
  const [from, to] = resolveEnds(cluster, fault.from, fault.to);
  const links = linksAcross(from!, to!, count);
  const connections = "connections" in fault ? fault.connections : undefined;
  const filter = connections && { filter: { connections, sinceUs: cluster.nowUs } };
  if (fault.do === "cut") return { id, kind: "cut", links, ...filter };
  if (fault.do === "slow-link")
    return { id, kind: "slow-link", links, factor: fault.factor, addUs: fault.addUs };
  return { id, kind: fault.do, links, probability: fault.probability, ...filter };
}

function partitionLinks(
  cluster: Cluster,
  shape: Extract<Fault, { do: "partition" }>["groups"],
): Pick<Condition, "links" | "groups"> {
  const count = cluster.nodes.length;
  const replicas = cluster.nodes.filter((node) => node.isReplica).map((node) => node.id);
  if (shape === "bridge") {
    const middle = Math.floor(replicas.length / 2);
    const groups = [replicas.slice(0, middle), replicas.slice(middle + 1)];
    return { groups, links: linksBetween(groups, count) };
  }
  if (shape === "majority-ring") return { links: majorityRing(replicas, count) };
  const groups = resolveGroups(cluster, shape);
  return { groups, links: linksBetween(groups, count) };
}

/**
 * Returns the links to block for Jepsen's majority ring partition. With the replicas arranged in a ring, each can reach
 * only enough of its nearest neighbors to form a majority.
 */
function majorityRing(replicas: readonly number[], count: number): LinkSet {
  const reach = Math.ceil(Math.floor(replicas.length / 2) / 2);
  const links = new Array<Uint8Array | undefined>(count).fill(undefined);
  replicas.forEach((from, i) => {
    const receivers = new Uint8Array(count);
    replicas.forEach((to, j) => {
      const distance = Math.min(Math.abs(i - j), replicas.length - Math.abs(i - j));
      if (distance > reach) receivers[to] = 1;
    });
    links[from] = receivers;
  });
  return links;
}

/**
 * Ends network faults. With `all`, also ends faults that degrade a node. A crashed or paused node still needs `restart`
 * or `resume`.
 */
function heal(cluster: Cluster, what: "all" | "partitions" | "links"): Impact {
  const isPartition = (condition: Condition): boolean =>
    condition.kind === "partition" || condition.kind === "cut";
  const healed = cluster.network.conditions.filter(
    (condition) => what === "all" || isPartition(condition) === (what === "partitions"),
  );
  const ids = new Set(healed.map((condition) => condition.id));
  cluster.network.removeConditions((condition) => ids.has(condition.id));
  if (what === "all") {
    const isHealed = ({ kind }: Outage): boolean => !["down", "stopped", "paused", "load"].includes(kind);
    for (const node of cluster.nodes) {
      for (const outage of node.outages) if (isHealed(outage)) ids.add(outage.id);
      endOutages(cluster, node, isHealed);
    }
  }
  for (const id of ids) cluster.recorder.note(NO_NODE, "fault-end", `heal ${what}`, id);
  if (ids.size > 0) return { nodes: [] };
  return { nodes: [], missed: `there is nothing to heal; ${HEAL_SCOPES[what]}` };
}

const HEAL_SCOPES = {
  all: "use `restart` for a crashed node, `resume` for a paused node, and `for` to end a `load`",
  partitions: "`partitions` ends only `partition`, `isolate` and `cut`",
  links: "`links` ends only `slow-link`, `packet-loss`, `duplicate` and `reorder`",
};

function isActive({ network, nodes }: Cluster, effect: Effect): boolean {
  return effect.do === "lift"
    ? network.conditions.some(({ id }) => id === effect.condition)
    : nodes[effect.node]!.outages.some(({ id }) => id === effect.outage);
}

function undo(cluster: Cluster, effect: Effect): void {
  if (effect.do === "lift") {
    cluster.network.removeConditions((condition) => condition.id === effect.condition);
    return;
  }
  endOutages(cluster, cluster.nodes[effect.node]!, (outage) => outage.id === effect.outage);
}

/**
 * Applies the same `Outage` (a crash, pause, slowdown or other effect) to every selected node. The end of the fault
 * removes it from all of them.
 */
function startOutage(cluster: Cluster, selector: readonly string[], outage: Outage): Impact {
  let isRedundant = outage.kind === "down";
  let isVacant = isRedundant;
  const impact = onNodes(cluster, selector, (node) => {
    isVacant &&= node.phase === "gone";
    isRedundant &&= node.outages.some(({ kind }) => kind === "down");
    return addOutage(cluster, node, outage);
  });
  // Crashing nodes that are already down changes nothing, so record this fault as having had no effect. If the earlier
  // crash fault ends first, this fault becomes the reason why a node stays down, and `takeOver` removes the record.
  if (isRedundant) cluster.recorder.unusedFaults.set(outage.id, "the node was already down");
  // The controller removes this record if it looks for a free node during the crash (see `Control.hasFailed`).
  else if (isVacant)
    cluster.recorder.unusedFaults.set(outage.id, "the node had no replica, and none was due to start there");
  const undoEffects = impact.nodes.map((node): Effect => ({ do: "release", node, outage: outage.id }));
  return { ...impact, undoEffects };
}

/** Ends all outages of one kind on the selected nodes. */
function endOutagesOfKind(cluster: Cluster, selector: readonly string[], kind: Outage["kind"]): Impact {
  return onNodes(cluster, selector, (node) => {
    const hasOutage = node.outages.some((outage) => outage.kind === kind);
    endOutages(cluster, node, (outage) => outage.kind === kind);
    const isRestarting = kind === "down" && node.status === "down" && node.phase === "restarting";
    return hasOutage || (isRestarting && AWAITS_RESTART);
  });
}

const AWAITS_RESTART =
  "the replica is waiting for its `restartBackoff` or `startupTime`, and `restart` only ends a `crash` fault; to skip the backoff, use `crash` with `for: 1ms`";

/**
 * Changes a node's settings. If the node is down or paused, the change takes effect when it later restarts or resumes.
 * Returns false if the node's program supports none of the settings.
 */
function reconfigureNode(node: Node, listed: Readonly<Record<string, unknown>>, id: number): boolean {
  if (Object.keys(listed).length === 0) return false;
  const to = completeSettings(node.program, currentOptions(node), listed);
  const waiting = partsOfSettings(node.program, listed)
    .filter((change) => node.status !== "up" || needsConfirmation(node, change))
    .map((change) => ({ id, change, isRedundant: hasPart(node, change) }));
  node.unapplied = [...node.unapplied, ...waiting];
  node.changed = { ...node.changed, ...to };
  execute(node, { kind: "reconfigure", to });
  return true;
}

/** Kills a node's process and starts it with new options. A node that is down only gets the options. */
function restartWith(
  cluster: Cluster,
  node: Node,
  listed: Readonly<Record<string, unknown>>,
  id: number,
): boolean {
  if (node.status === "down") return reconfigureNode(node, listed, id);
  const to = completeSettings(node.program, currentOptions(node), listed);
  cluster.recorder.unusedFaults.delete(id);
  addOutage(cluster, node, { id, kind: "down" });
  node.changed = { ...node.changed, ...to };
  endOutages(cluster, node, (outage) => outage.id === id);
  return true;
}

/**
 * Returns the part of a reconfiguration that applies to each node. A version that has no replicas keeps the options in
 * which it differs from the first version, unless the selector names that version or node.
 */
function settingsByNode(
  { nodes }: Cluster,
  selector: readonly string[],
  settings: Readonly<Record<string, unknown>>,
): (node: Node) => Readonly<Record<string, unknown>> {
  const versionOf = ({ spec }: Node): string => `${spec.group!}.${spec.slot!.version}`;
  const deployed = new Set<string>();
  const baseOptions = new Map<string | undefined, unknown>();
  for (const node of nodes) {
    if (node.spec.slot === undefined) continue;
    if (node.phase !== "gone") deployed.add(versionOf(node));
    if (!baseOptions.has(node.spec.group)) baseOptions.set(node.spec.group, node.spec.options);
  }
  const terms = new Set(selector);
  return (node) => {
    const { slot, group, shard, options } = node.spec;
    if (slot === undefined || deployed.has(versionOf(node))) return settings;
    if (
      [node.name, versionOf(node), `${shard?.of ?? group!}.${slot.version}`].some((term) => terms.has(term))
    )
      return settings;
    const [own, base] = [options, baseOptions.get(group)] as Record<string, unknown>[];
    return Object.fromEntries(
      Object.entries(settings).filter(([key]) => JSON.stringify(own![key]) === JSON.stringify(base![key])),
    );
  };
}

/**
 * Calls `affect` on each selected node. The callback reports that it had no effect in one of two ways:
 * - It returns false if the cause is the node's status, such as being down.
 * - It returns a string that describes any other cause.
 */
function onNodes(cluster: Cluster, selector: readonly string[], affect: (node: Node) => unknown): Impact {
  const found = resolveNodes(cluster, selector);
  if (found.length === 0) return { nodes: [], missed: explainNoMatch(cluster, selector) };
  return affectNodes(found, selector, affect);
}

function affectNodes(
  found: readonly Node[],
  selector: readonly string[],
  affect: (node: Node) => unknown,
): Impact {
  const reasons = found.flatMap((node) => {
    const result = affect(node);
    if (result !== false) return typeof result === "string" ? result : [];
    return `${node.name} ${node.phase === "gone" ? "has no replica" : `is ${node.status}`}`;
  });
  const nodes = idsOf(found);
  if (reasons.length === found.length) {
    const ofReplicas = reasons.filter((_, index) => found[index]!.phase !== "gone");
    return { nodes, missed: [...new Set(ofReplicas.length > 0 ? ofReplicas : reasons)].join(", ") };
  }
  const names = listNames(found);
  return { nodes, affectedLabel: names === selector.join(" ") ? undefined : names };
}

/** Omits the reserved nodes that have no replica, unless there are no others. */
function listNames(nodes: readonly Node[]): string {
  const existing = nodes.filter(({ phase }) => phase !== "gone");
  return (existing.length > 0 ? existing : nodes).map(({ name }) => name).join(" ");
}
