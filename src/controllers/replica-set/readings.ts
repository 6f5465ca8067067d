/** Reads the metric of an autoscaler from the replicas. */
import type { NodeId } from "../../runtime/index.ts";
import { INITIALIZATION_PERIOD_US, type ReplicaReading } from "./autoscaler.ts";
import type { Controller, Replica } from "./state.ts";

/** Returns the counter behind the autoscaler's metric, and the clock by which its increase is divided. */
export function readCounter({ state, ctx }: Controller, node: NodeId): [counter: number, timeUs: number] {
  const autoscale = state.options.autoscale!;
  const read = (...names: string[]): number[] => ctx.control.measure(node, names);
  if (autoscale.metric === "request-rate") return [read("arrived")[0]!, ctx.monotonicTime()];
  const resource = autoscale.metric === "utilization" ? "slot" : "core";
  const [busyUs, availableUs] = read(`busy-${resource}-time`, `available-${resource}-time`);
  const request = "cpuRequest" in autoscale ? autoscale.cpuRequest : undefined;
  return [100 * busyUs!, request === undefined ? availableUs! : request * ctx.monotonicTime()];
}

/** Returns a reading of each replica that is not draining, and starts the next interval. */
export function readReplicas(controller: Controller): ReplicaReading[] {
  const { state, ctx } = controller;
  const [fromUs, nowUs] = [state.readUs, ctx.monotonicTime()];
  state.readUs = nowUs;
  const readOne = (replica: Replica): ReplicaReading => {
    const { node, phase, process, readyUs, createdUs, reading: before } = replica;
    const after =
      process === "running" && ctx.control.canReach(node) ? readCounter(controller, node) : undefined;
    replica.reading = after ?? before;
    const hasSample = before !== undefined && after !== undefined && after[1] > before[1];
    const mean = hasSample ? (after[0] - before[0]) / (after[1] - before[1]) : undefined;
    return {
      // Kubernetes rounds CPU use up to millicores. Otherwise, a saturated replica would count as 99% busy.
      value:
        mean === undefined || state.options.autoscale!.metric === "request-rate"
          ? mean
          : Math.ceil(10 * mean) / 10,
      isPending: before === undefined,
      isReady: phase === "ready" && readyUs! <= fromUs,
      wasEverReady: readyUs !== undefined,
      isYoung: nowUs - createdUs < INITIALIZATION_PERIOD_US,
    };
  };
  const unplaced = { value: undefined, isPending: true, isReady: false, wasEverReady: false, isYoung: true };
  return state.sets.flatMap(({ nodes, desired }) => [
    ...nodes.map((node) => readOne(state.replicas.get(node)!)),
    ...Array.from({ length: desired - nodes.length }, () => unplaced),
  ]);
}
