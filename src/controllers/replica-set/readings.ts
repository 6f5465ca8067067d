/** Reads the metric of an autoscaler from the replicas or from a queue. */
import { formatNumber, pluralize, sum } from "../../base/index.ts";
import type { NodeId } from "../../runtime/index.ts";
import { MAX_LATENESS } from "../observer.ts";
import { INITIALIZATION_PERIOD_US, recommend, recommendForTotal, type ReplicaReading } from "./autoscaler.ts";
import type { Controller, Replica } from "./state.ts";

/** A recommended number of replicas, and a description of the readings on which it is based. */
export interface ScalingReading {
  readonly replicas: number;
  readonly inputs: string;
}

/** Reads the autoscaler's metric. Returns undefined if there is no reading. */
export function observe(controller: Controller): ScalingReading | undefined {
  const { options, desired } = controller.state;
  const config = options.autoscale!;
  if (config.metric === "queue-length") {
    controller.state.readUs = controller.ctx.monotonicTime();
    return observeQueue(controller, config.source, config.target);
  }
  const { metric = "cpu-utilization", target } = config;
  const readings = readReplicas(controller);
  const recommendation = recommend(config, readings, desired);
  if (recommendation === undefined) return undefined;
  const { replicas, value, counted, corrected } = recommendation;
  const format = (amount: number): string =>
    metric === "request-rate" ? `${formatNumber(amount * 1e6)}/s` : `${amount}%`;
  const correction = corrected === value ? "" : ` (${format(corrected)} after correcting for the others)`;
  if (metric !== "request-rate") controller.ctx.annotate("autoscaler-utilization", options.system, corrected);
  return {
    replicas,
    inputs: `${metric} is ${format(value)} on ${counted} of ${pluralize(readings.length, "replica")}${correction}, and the target is ${format(target)}`,
  };
}

/** Requires a reading from every node of the source, because a partial sum would cause a scale-down. */
function observeQueue(
  { state, ctx }: Controller,
  source: string,
  target: number,
): ScalingReading | undefined {
  const lengths: number[] = [];
  for (const node of ctx.control.nodesOf(source)) {
    const length = ctx.control.queueLength(node, state.options.system);
    if (length !== undefined) lengths.push(length);
    else if (ctx.control.isInUse(node)) return undefined;
  }
  if (lengths.length === 0) return undefined;
  const [total, existing] = [sum(lengths), sum(state.sets.map((set) => (set.isIdle ? 0 : set.desired)))];
  return {
    replicas: recommendForTotal(total, target, existing),
    inputs: `queue-length of ${source} is ${total} for ${pluralize(existing, "replica")}, and the target is ${target} per replica`,
  };
}

/** Reads the two counters whose increases give the autoscaler's metric as their ratio. */
export function readCounter(controller: Controller, node: NodeId): NonNullable<Replica["reading"]> {
  return [...countersOf(controller, node), controller.ctx.monotonicTime()];
}

function countersOf({ state, ctx }: Controller, node: NodeId): [counter: number, timeUs: number] {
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
  const { metric = "cpu-utilization", interval } = state.options.autoscale!;
  const isCpu = metric === "cpu-utilization";
  // A controller that is always late, because it is slow, still has readings.
  const isAsUsual = nowUs - fromUs <= MAX_LATENESS * state.readIntervalUs;
  state.readIntervalUs = nowUs - fromUs;
  const readOne = (replica: Replica): ReplicaReading => {
    const { node, phase, process, readyUs, createdUs, reading: before } = replica;
    const after =
      process === "running" && ctx.control.canReach(node) ? readCounter(controller, node) : undefined;
    replica.reading = after ?? before;
    // After a missed reading, the increase would include load that has long ended.
    const isRecent =
      before !== undefined &&
      (nowUs - before[2] <= MAX_LATENESS * interval || (isAsUsual && before[2] >= fromUs));
    const hasSample = isRecent && after !== undefined && after[1] > before[1];
    // A new replica served nothing before it started. The others carried its share, which must not count twice.
    // For CPU utilization, Kubernetes sets such a replica aside instead.
    const share = hasSample && !isCpu ? Math.min(1, (nowUs - before[2]) / (nowUs - fromUs)) : 1;
    const mean = hasSample ? (share * (after[0] - before[0])) / (after[1] - before[1]) : undefined;
    return {
      // Kubernetes rounds CPU use up to millicores. Otherwise, a saturated replica would count as 99% busy.
      value: mean === undefined || metric === "request-rate" ? mean : Math.ceil(10 * mean) / 10,
      isPending: before === undefined,
      isReady: phase === "ready" && readyUs! <= fromUs,
      wasEverReady: readyUs !== undefined,
      isYoung: nowUs - createdUs < INITIALIZATION_PERIOD_US,
    };
  };
  const unplaced = { value: undefined, isPending: true, isReady: false, wasEverReady: false, isYoung: true };
  return state.sets.flatMap((set) => {
    const readings = set.nodes.map((node) => readOne(state.replicas.get(node)!));
    // A shadow version, or the idle side of a blue/green deployment, is sized after the version that serves callers.
    if (set.isIdle) return [];
    return [...readings, ...Array.from({ length: set.desired - set.nodes.length }, () => unplaced)];
  });
}
