/**
 * Builds a stress run, in which the servers stall for somewhat longer than the largest latency spike that the scenario
 * has shown. A much longer run would eventually contain such a spike. The stress run shows whether the system would
 * recover from it or stay overloaded, for example in a retry storm.
 */
import { mean, valuesOf } from "../../base/index.ts";
import { toOperations } from "../../history/index.ts";
import { createRunWithFaults, sampledSystems, type Run } from "../../scenario/index.ts";

/**
 * The length of each server pause in the run that `createStressRun` builds, as a multiple of the largest latency spike
 * observed so far.
 *
 * A factor of 1.5 imitates the worst spike of a much longer run. If latency has an exponential tail, the worst of n
 * latencies grows with log n. So the worst of 1,000,000 requests is about 1.5 times the worst of 10,000.
 */
const STALL_FACTOR = 1.5;
/**
 * Number of times that the servers are paused in a stress run. One pause is not enough, because it triggers a lasting
 * overload only with some probability.
 */
const STALLS = 10;

export interface StressRun {
  readonly run: Run;
  readonly stallUs: number;
  /**
   * The time by which the system should have recovered from the injected server pauses. It is 75% of the way through
   * the run; the last pause starts at 50%.
   */
  readonly settledUs: number;
}

/**
 * Returns a run like `original`, except that the servers are paused repeatedly during its first half, to test whether
 * the system recovers.
 *
 * Message brokers (queues and streams) are not paused. A running broker notices that its consumers have stalled,
 * through a visibility or session timeout, and that reaction is part of the test. For the same reason, the controller
 * of a replica set keeps probing.
 *
 * @param longer - The same run as `original`, simulated for longer and already finished. Its largest latency spike
 *   determines the length of the pauses.
 */
export function createStressRun(original: Run, longer: Run): StressRun {
  const { nodes, untilUs } = original.cluster.spec;
  const stallUs = Math.max(1, Math.round(STALL_FACTOR * largestFluctuationUs(longer, untilUs / 2)));
  const servers = nodes.filter(
    ({ kind, program }) =>
      kind !== "client" && program.forwarding?.isAsync !== true && program.controller === undefined,
  );
  const fault = { do: "pause", nodes: servers.map(({ name }) => name), forUs: stallUs } as const;
  const faults = Array.from({ length: STALLS }, (_, index) => ({
    atUs: Math.round(((index + 1) * untilUs) / (2 * STALLS)),
    fault,
  }));
  const run = createRunWithFaults(original, `${original.seed}.stress`, faults);
  return { run, stallUs, settledUs: 0.75 * untilUs };
}

/**
 * Returns the largest amount by which a client group's latency or a queue's lag exceeded its own mean. Both the peaks
 * and the means use only data from `fromUs` on.
 */
function largestFluctuationUs({ cluster }: Run, fromUs: number): number {
  const entries = valuesOf(cluster.history);
  const latencies = new Map(cluster.spec.nodes.map(({ group }) => [group, [] as number[]]));
  for (const { invokeEntry, invokeUs = 0, completeUs } of toOperations(entries))
    if (invokeUs >= fromUs && completeUs !== undefined)
      latencies.get(cluster.spec.nodes[entries[invokeEntry]!.node]!.group)!.push(completeUs - invokeUs);
  const first = valuesOf(cluster.samples.taken).findIndex(({ timeUs }) => timeUs >= fromUs);
  const lags = sampledSystems(cluster).map(({ lag }) => lag.slice(first));
  return [...latencies.values(), ...lags].reduce((largestUs, series) => {
    const meanUs = mean(series);
    return series.reduce((maxUs, us) => Math.max(maxUs, us - meanUs), largestUs);
  }, 0);
}
