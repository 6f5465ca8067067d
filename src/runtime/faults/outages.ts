import { setDrift } from "../node/clock.ts";
import type { Cluster } from "../cluster.ts";
import { requeue, suspendCpu } from "../node/cpu-queue.ts";
import { beginLie, endLie } from "../node/disk.ts";
import { crash, execute, pause, restart, resume } from "../node/lifecycle.ts";
import type { Node } from "../node/node.ts";
import { flushInterval } from "../node/syncs.ts";
import { updateWorkClock } from "../node/timers.ts";
import { markUsed } from "./unused-faults.ts";

/**
 * The effect of a fault on a node, by the fault's id. Faults may overlap: a node is down, paused, slow, drifting or lied to
 * by its disk until the last such fault ends. Plain data.
 */
export type Outage =
  | {
      readonly id: number;
      readonly kind: "down" | "paused" | "lie";
      /** Given if it had no effect until an earlier outage of its kind ended: that time, and the reason. */
      readonly takeover?: { readonly timeUs: number; readonly reason: string };
    }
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

/** Begins an outage of a node; false where it cannot: a node that is down is not paused, one that answers has no load to change. */
export function addOutage(cluster: Cluster, node: Node, outage: Outage): boolean {
  if (outage.kind === "paused" && node.status === "down") return false;
  if (outage.kind === "load" && (node.status === "down" || node.program.onLoad === undefined)) return false;
  if (outage.kind === "drift" && outage.ppm !== node.clock.driftPpm) node.unreadClockFaults.push(outage.id);
  const wasNormal = hasNormalSpeed(node, outage.kind);
  node.outages.push(outage);
  // Like a `heal`, a fault that cancels another one has an effect, although it slows nothing down. Like a `load`, it
  // needs a running node for that.
  if (outage.kind === "load" || (!wasNormal && hasNormalSpeed(node, outage.kind))) {
    if (node.status === "up") cluster.recorder.unusedFaults.delete(outage.id);
    else node.unapplied = [...node.unapplied, { id: outage.id }];
  }
  if (outage.kind === "down") crash(cluster, node);
  else if (outage.kind === "paused") pause(cluster, node);
  else apply(cluster, node, outage.kind);
  return true;
}

/** Whether a product of factors is 1, apart from rounding errors. */
export function isUnitFactor(factor: number): boolean {
  return Math.abs(factor - 1) < 1e-9;
}

/** Whether the outages of one kind together leave the speed of a node's clock, processor or disk unchanged. */
function hasNormalSpeed(node: Node, kind: Outage["kind"]): boolean {
  if (kind === "drift") return driftOf(node) === (node.spec.driftPpm ?? 0);
  return isUnitFactor(
    node.outages.reduce(
      (product, one) => (one.kind === kind && "factor" in one ? product * one.factor : product),
      1,
    ),
  );
}

/** Takes away the holds for which `isOver` holds; the node is as those that remain have it. */
export function endOutages(cluster: Cluster, node: Node, isOver: (outage: Outage) => boolean): void {
  const kinds = new Set(node.outages.filter(isOver).map((outage) => outage.kind));
  // A later `disk-lose` keeps the writes of an earlier one at risk, so the earlier one may still have an effect.
  if (
    kinds.has("lie") &&
    node.status !== "down" &&
    node.outages.some((outage) => outage.kind === "lie" && !isOver(outage))
  ) {
    for (const outage of node.outages)
      if (outage.kind === "lie" && isOver(outage)) cluster.recorder.unusedFaults.delete(outage.id);
  }
  // An outage has no effect if it ends at the same time as the earlier outage that was hiding it.
  for (const outage of node.outages)
    if ("takeover" in outage && outage.takeover.timeUs === cluster.nowUs && isOver(outage))
      cluster.recorder.unusedFaults.set(outage.id, outage.takeover.reason);
  node.outages = node.outages.filter((outage) => !isOver(outage));
  for (const kind of kinds) apply(cluster, node, kind);
}

/** Makes a node what its holds of one kind say. */
function apply(cluster: Cluster, node: Node, kind: Outage["kind"]): void {
  const isHeld = node.outages.some((outage) => outage.kind === kind);
  switch (kind) {
    case "down":
      if (isHeld) takeOver(cluster, node, kind);
      else restart(cluster, node);
      return;
    case "paused":
      if (!isHeld) resume(cluster, node);
      else if (node.backlog.length + node.workClock.suspended.length > 0) takeOver(cluster, node, kind);
      return;
    case "lie":
      if (isHeld) beginLie(node.disk, flushInterval(cluster, node));
      else endLie(node.disk);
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
      // A pause postpones the new rate.
      markUsed(cluster, node, "paused");
      execute(node, { kind: "load", load });
      return;
    }
    case "slow-disk":
    // Looked up at each sync.
  }
}

/** Records that the oldest remaining crash or pause now keeps a node stopped. */
function takeOver(cluster: Cluster, node: Node, kind: "down" | "paused"): void {
  const { id } = node.outages.find((outage) => outage.kind === kind)!;
  const reason = cluster.recorder.unusedFaults.get(id);
  if (reason === undefined) return;
  const takeover = { timeUs: cluster.nowUs, reason };
  node.outages = node.outages.map((outage) => (outage.id === id ? { id, kind, takeover } : outage));
  markUsed(cluster, node, kind);
}

/** The latest fault's drift, or the clock's own. */
function driftOf(node: Node): number {
  let ppm = node.spec.driftPpm ?? 0;
  for (const outage of node.outages) if (outage.kind === "drift") ppm = outage.ppm;
  return ppm;
}

/** Times that are added add up, factors multiply. */
function setCost(node: Node): void {
  node.costUs = node.spec.costUs ?? 0;
  node.costFactor = 1;
  for (const outage of node.outages) {
    if (outage.kind !== "cost") continue;
    node.costUs += outage.costUs;
    node.costFactor *= outage.factor;
  }
}
