import type { Cluster } from "../cluster.ts";
import { closeAll } from "../network/connections.ts";
import { requeue, suspendCpu } from "./cpu-queue.ts";
import { flushInterval, loseUnsynced, readDurable } from "./disk.ts";
import { ARRIVED, EventKind, kindOf } from "../event-kind.ts";
import type { Operation } from "../faults/fault.ts";
import { DropReason } from "../network/network.ts";
import { untriggeredOptions, type Node } from "./node.ts";
import type { Load, NodeId } from "../program/program.ts";
import { discountPause, releaseRequests, saveTotals } from "../recording/samples.ts";
import { disarm, updateWorkClock } from "./timers.ts";
import { markUsed, settleUnapplied } from "../faults/unused-faults.ts";

/**
 * Crashes a node. It loses its volatile state, unsynced writes and queued events, its timers are canceled, and its
 * connections are closed.
 */
export function crash(cluster: Cluster, node: Node): void {
  if (node.status === "down") return;
  const { state } = node;
  saveTotals(node, cluster.nowUs);
  node.untriggered = untriggeredOptions(node, cluster.nowUs);
  node.status = "down";
  node.state = undefined;
  node.deferred = [];
  node.outages = node.outages.filter((outage) => outage.kind !== "paused");
  disarm(cluster, node);
  node.device?.onCrash(cluster, node);
  updateWorkClock(cluster, node);
  if (loseUnsynced(node.disk, flushInterval(cluster, node))) markUsed(cluster, node, "lie");
  if (state !== undefined)
    node.accounting = node.program.metrics?.saveAccounting?.(state, readDurable(node.disk), node.context);
  dropQueued(cluster, node);
  closeAll(cluster, node);
  cluster.recorder.servers?.onCrash(node.id);
  cluster.recorder.note(node.id, "status", "down", 0);
}

/** Discards the events that wait for a node's CPU or for its pause to end. Each message among them is recorded as dropped. */
function dropQueued({ kernel: { queue } }: Cluster, node: Node): void {
  const drop = (
    kind: number,
    peer: number,
    tag: number,
    cause: number,
    payload: unknown,
    arrivalUs: number,
  ): void => {
    if (kindOf(kind) !== EventKind.deliver) return;
    const slot = queue.schedule(
      queue.nowUs,
      EventKind.deliver,
      node.id,
      peer,
      tag,
      DropReason.crash,
      cause,
      payload,
    );
    queue.scheduledAtUs[slot] = arrivalUs;
  };
  for (const { kind, peer, tag, cause, payload, arrivalUs } of node.backlog)
    drop(kind, peer, tag, cause, payload, arrivalUs);
  if (node.busyUntilUs >= queue.nowUs) {
    const slots = queue.pendingSlots(
      (slot) => queue.node[slot] === node.id && (queue.kind[slot]! & ARRIVED) !== 0,
    );
    for (const slot of slots) {
      drop(
        queue.kind[slot]!,
        queue.peer[slot]!,
        queue.tag[slot]!,
        queue.cause[slot]!,
        queue.payload[slot],
        queue.scheduledAtUs[slot]!,
      );
      queue.cancel(slot);
    }
  }
  node.backlog = [];
  node.held = undefined;
  node.cpuRequests = 0;
  node.busyUntilUs = 0;
}

export function restart(cluster: Cluster, node: Node): void {
  if (node.status !== "down") return;
  node.allocate();
  node.status = "up";
  node.startedUs = cluster.nowUs;
  cluster.recorder.note(node.id, "status", "up", 0);
  cluster.monitors.onRestart(node.id);
  node.device?.onRestart(cluster, node);
  const context = cluster.contexts[node.id]!;
  const { live, atStart } = splitSettings(node, node.changed ?? {});
  // Programs cache what they derive from their options by identity, so unchanged options must not be copied.
  const options =
    Object.keys(atStart).length === 0 ? node.spec.options : { ...(node.spec.options as object), ...atStart };
  node.state = node.program.onRestart(readDurable(node.disk), context, options, node.accounting);
  if (Object.keys(live).length > 0) node.program.config!.onReconfigure!(node.state, live, context);
  settleUnapplied(cluster, node, "restart");
  cluster.checkInvariants(node);
}

/** Separates the settings that a node's program can apply while it runs from those that it reads when it starts. */
export function splitSettings(
  { program }: Node,
  settings: Readonly<Record<string, unknown>>,
): Record<"live" | "atStart", Record<string, unknown>> {
  const split: ReturnType<typeof splitSettings> = { live: {}, atStart: {} };
  for (const [name, value] of Object.entries(settings))
    split[program.config?.reconfigurable?.includes(name) ? "live" : "atStart"][name] = value;
  return split;
}

/** Pauses a node. Its work makes no progress, and events that become due are deferred. */
export function pause(cluster: Cluster, node: Node): void {
  if (node.status !== "up") return;
  node.status = "paused";
  node.backlog = suspendCpu(cluster, node);
  if (node.backlog.length > 0) markUsed(cluster, node, "paused");
  updateWorkClock(cluster, node);
  cluster.recorder.note(node.id, "status", "paused", 0);
}

/**
 * Resumes a paused node. The node first finishes the events that were queued for its CPU before the pause. It then
 * handles the events that became due during the pause, in order.
 */
export function resume(cluster: Cluster, node: Node): void {
  if (node.status !== "paused") return;
  discountPause(node, cluster.nowUs);
  node.status = "up";
  cluster.recorder.note(node.id, "status", "up", 0);
  releaseRequests(node, cluster.nowUs);
  const expired = node.backlog.flatMap(({ kind, tag }) =>
    kind === EventKind.timer ? cluster.tagNames[tag]! : [],
  );
  requeue(cluster, node, node.backlog);
  node.backlog = [];
  updateWorkClock(cluster, node);
  node.program.timing?.onResume?.(node.state, expired, node.context);
  const { deferred } = node;
  node.deferred = [];
  for (const command of deferred) execute(node, command);
  settleUnapplied(cluster, node, "resume");
}

/** A change that a fault or a controller makes to a running program. */
export type Command =
  | { readonly kind: "reconfigure"; readonly to: Readonly<Record<string, unknown>> }
  | { readonly kind: "load"; readonly load: Load | undefined }
  | { readonly kind: "membership"; readonly system: string }
  | { readonly kind: "node-change"; readonly node: NodeId };

/** Runs the command's handler. A paused node runs no code, so it defers the command until it resumes. */
export function execute(node: Node, command: Command): void {
  const { program, state, status, context } = node;
  if (status === "down") return;
  if (status === "paused") node.deferred = [...node.deferred, command];
  else if (command.kind === "reconfigure") program.config!.onReconfigure!(state, command.to, context);
  else if (command.kind === "node-change") program.controller!.onNodeChange(state, command.node, context);
  else if (command.kind === "membership") program.network!.onMembership!(state, command.system, context);
  else program.client!.onLoad!(state, command.load, context);
}

/** Sends an admin command to a node. Only a group command has several `targets`. If it has no effect, returns the reason. */
export function sendAdminCommand(
  cluster: Cluster,
  node: Node,
  request: string,
  targets: readonly NodeId[],
  id: number,
): string | undefined {
  const { name, status, program } = node;
  markUsed(cluster, node, "paused");
  if (status !== "up") return `${name} is ${status}`;
  if (program.admin?.commands?.includes(request) !== true) return `${name} does not support this command`;
  const context = cluster.contexts[node.id]!;
  const reason =
    program.admin.groupCommands?.includes(request) === true
      ? program.admin.onGroupCommand!(node.state, request, targets, context)
      : program.admin.onCommand(node.state, request, targets[0], context, id);
  cluster.checkInvariants(node);
  return reason;
}

/** Makes a client issue an operation from outside its workload. Returns false if the client cannot do so now. */
export function invoke(cluster: Cluster, node: Node, operation: Operation): boolean {
  markUsed(cluster, node, "paused");
  if (node.status !== "up" || node.program.client?.onOperation === undefined) return false;
  node.program.client.onOperation(node.state, operation, cluster.contexts[node.id]!);
  return true;
}
