import { setDrift } from "../node/clock.ts";
import type { Cluster } from "../cluster.ts";
import { requeue, suspendCpu } from "../node/cpu-queue.ts";
import { flushInterval, startLosingWrites, stopLosingWrites, updateStall } from "../node/disk.ts";
import { crash, execute, pause, restart, resume } from "../node/lifecycle.ts";
import { STOPPED, type Node } from "../node/node.ts";
import { updateWorkClock } from "../node/timers.ts";
import { markUsed } from "./unused-faults.ts";

/**
 * The effect of one active fault on one node, as plain data. `id` is the ID of that fault. The kind `lie` is a disk
 * that acknowledges writes without persisting them, and `cost` is a slow CPU. `stopped` is not due to a fault: the
 * node's controller has not started its process, or the process has exited.
 *
 * Faults may overlap. Each kind of effect lasts until the last fault of that kind ends.
 */
export type Outage =
  | {
      readonly id: number;
      readonly kind: "down" | "paused" | "lie";
      /**
       * Set if this outage was redundant until an earlier outage of the same kind ended, as with two overlapping
       * crashes. `timeUs` is when the earlier one ended, and `reason` explains why this one had no effect until then.
       */
      readonly takeover?: { readonly timeUs: number; readonly reason: string };
    }
  | { readonly id: number; readonly kind: "stopped"; readonly exitReason?: string }
  | { readonly id: number; readonly kind: "stall"; readonly untilUs: number }
  | { readonly id: number; readonly kind: "drift"; readonly ppm: number }
  | { readonly id: number; readonly kind: "cost"; readonly costUs: number; readonly factor: number }
  | {
      readonly id: number;
      readonly kind: "load";
      readonly perUs: number;
      readonly rampUs: number;
      readonly sinceUs: number;
    }
  | { readonly id: number; readonly kind: "slow-disk"; readonly addUs: number; readonly factor: number };

/**
 * Starts an outage of a node. Returns false if the outage does not apply: a node that is down cannot be paused, and a
 * `load` fault requires a load-generating client that is not down.
 */
export function addOutage(cluster: Cluster, node: Node, outage: Outage): boolean {
  if (outage.kind === "paused" && node.status === "down") return false;
  if (outage.kind === "load" && (node.status === "down" || node.program.client?.onLoad === undefined))
    return false;
  if (outage.kind === "drift" && outage.ppm !== node.clock.driftPpm)
    node.unreadClockFaults = [...node.unreadClockFaults, outage.id];
  const wasNormal = hasNormalSpeed(node, outage.kind);
  node.outages = [...node.outages, outage];
  // A fault is reported as having had no effect for as long as it stays in `unusedFaults`. Most faults are removed from
  // there when they first delay or change something. Two kinds have an effect as soon as they start:
  // - A `load` fault.
  // - A fault that restores normal speed by canceling out another slowdown.
  //
  // Remove these now. If the node is down or paused, postpone the decision until it restarts or resumes.
  if (outage.kind === "load" || (!wasNormal && hasNormalSpeed(node, outage.kind))) {
    if (node.status === "up") cluster.recorder.unusedFaults.delete(outage.id);
    else node.unapplied = [...node.unapplied, { id: outage.id }];
  }
  if (outage.kind === "down" || "exitReason" in outage) onReplicaLost(cluster, node);
  if (outage.kind === "down" || outage.kind === "stopped") crash(cluster, node);
  else if (outage.kind === "paused") pause(cluster, node);
  else apply(cluster, node, outage.kind);
  return true;
}

/** Keeps a replica down until its controller starts it again, even if the controller does not notice its end now. */
function onReplicaLost(cluster: Cluster, node: Node): void {
  if (node.spec.slot === undefined) return;
  if (!node.outages.some(({ kind }) => kind === "stopped")) node.outages = [...node.outages, STOPPED];
  const { status, context } = cluster.nodes[node.spec.slot.controller]!;
  if (node.phase === "ready" && (status !== "up" || !context.control.canReach(node.id)))
    context.control.setPhase(node.id, "unready");
  notifyController(cluster, node);
}

/** Tells a node's controller, if it has one, that the node has failed or recovered. */
function notifyController({ nodes }: Cluster, { id, spec: { slot } }: Node): void {
  if (slot !== undefined) execute(nodes[slot.controller]!, { kind: "node-change", node: id });
}

/** Whether a product of factors is 1, apart from rounding errors. */
export function isUnitFactor(factor: number): boolean {
  return Math.abs(factor - 1) < 1e-9;
}

/**
 * Returns true if a node's active faults of one kind (clock drift, slow CPU or slow disk) together leave that component
 * at its normal speed.
 */
function hasNormalSpeed(node: Node, kind: Outage["kind"]): boolean {
  if (kind === "drift") return driftOf(node) === (node.spec.driftPpm ?? 0);
  return isUnitFactor(
    node.outages.reduce(
      (product, one) => (one.kind === kind && "factor" in one ? product * one.factor : product),
      1,
    ),
  );
}

/** Removes the outages that match `shouldEnd`, and updates the node to reflect the remaining ones. */
export function endOutages(cluster: Cluster, node: Node, shouldEnd: (outage: Outage) => boolean): void {
  const kinds = new Set(node.outages.filter(shouldEnd).map((outage) => outage.kind));
  // A `disk-lose-writes` fault normally has an effect only if the node crashes during it, because the held-back writes
  // become durable when it ends. If a second such fault is still active, those writes stay at risk in a later crash. In
  // that case, assume that the fault that is ending had an effect.
  if (
    kinds.has("lie") &&
    node.status !== "down" &&
    node.outages.some((outage) => outage.kind === "lie" && !shouldEnd(outage))
  ) {
    for (const outage of node.outages)
      if (outage.kind === "lie" && shouldEnd(outage)) cluster.recorder.unusedFaults.delete(outage.id);
  }
  // Handle overlapping crashes (or pauses) that end at the same time. When the first one ended, `takeOver` recorded
  // that the second one had an effect, because it kept the node stopped. If the second one ends at that same instant,
  // it added no downtime, so report it as having had no effect after all.
  for (const outage of node.outages)
    if ("takeover" in outage && outage.takeover.timeUs === cluster.nowUs && shouldEnd(outage))
      cluster.recorder.unusedFaults.set(outage.id, outage.takeover.reason);
  node.outages = node.outages.filter((outage) => !shouldEnd(outage));
  for (const kind of kinds) apply(cluster, node, kind);
}

/** Updates a node to reflect its current outages of one kind. */
function apply(cluster: Cluster, node: Node, kind: Outage["kind"]): void {
  const isActive = node.outages.some((outage) => outage.kind === kind);
  switch (kind) {
    case "down":
    case "stopped":
      if (kind === "down") notifyController(cluster, node);
      if (kind === "down" && isActive) takeOver(cluster, node, kind);
      else if (!node.outages.some((one) => one.kind === "down" || one.kind === "stopped"))
        restart(cluster, node);
      return;
    case "paused":
      if (!isActive) resume(cluster, node);
      else if (node.backlog.length + node.workClock.suspended.length > 0) takeOver(cluster, node, kind);
      return;
    case "lie":
      if (isActive) startLosingWrites(node.disk, flushInterval(cluster, node));
      else stopLosingWrites(node.disk);
      return;
    case "stall":
      updateStall(cluster, node);
      return;
    case "drift":
      setDrift(node.clock, cluster.nowUs, driftOf(node));
      return;
    case "cost": {
      const queued = suspendCpu(cluster, node);
      setCost(node);
      requeue(cluster, node, queued);
      updateWorkClock(cluster, node);
      return;
    }
    case "load": {
      const load = node.outages.findLast((outage) => outage.kind === "load");
      // Pass the new request rate to the client. A paused client receives the new rate only when it resumes, so this
      // delay counts as an effect of the active `pause` fault, if there is one.
      markUsed(cluster, node, "paused");
      execute(node, { kind: "load", load });
      return;
    }
    case "slow-disk":
    // A `disk-slow` fault needs no change to the node, because each fsync computes its latency from the faults that are
    // active at the time.
  }
}

/**
 * Handles the end of a crash or pause that overlaps with another fault of the same kind. The oldest remaining fault now
 * keeps the node stopped, so it is removed from the faults that are reported to the user as having had no effect.
 */
function takeOver(cluster: Cluster, node: Node, kind: "down" | "paused"): void {
  const { id } = node.outages.find((outage) => outage.kind === kind)!;
  const reason = cluster.recorder.unusedFaults.get(id);
  if (reason === undefined) return;
  const takeover = { timeUs: cluster.nowUs, reason };
  node.outages = node.outages.map((outage) => (outage.id === id ? { id, kind, takeover } : outage));
  markUsed(cluster, node, kind);
}

/** Returns the drift of the latest `clock-drift` fault, or else the node's configured drift. */
function driftOf(node: Node): number {
  let ppm = node.spec.driftPpm ?? 0;
  for (const outage of node.outages) if (outage.kind === "drift") ppm = outage.ppm;
  return ppm;
}

/**
 * Recomputes the node's CPU time per event from its active `slow-node` faults. The extra times of these faults are
 * summed, and their slowdown factors are multiplied.
 */
function setCost(node: Node): void {
  node.costUs = node.spec.costUs ?? 0;
  node.costFactor = 1;
  for (const outage of node.outages) {
    if (outage.kind !== "cost") continue;
    node.costUs += outage.costUs;
    node.costFactor *= outage.factor;
  }
}
