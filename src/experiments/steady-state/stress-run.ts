/**
 * Builds a stress run, in which the servers stall for somewhat longer than the largest latency spike that the scenario
 * has shown. This reveals a collapse that a much longer run would eventually reach.
 */
import { mean, valuesOf } from "../../base/index.ts";
import { toOperations } from "../../history/index.ts";
import { createRunWithFaults, sampledSystems, type Run } from "../../scenario/index.ts";

/**
 * The length of a stall, as a multiple of the largest observed latency spike. With an exponential tail, the largest of
 * n delays grows with log n, so a run that is about √n times as long would contain a spike of this length.
 */
const STALL_FACTOR = 1.5;
/** A stall starts a collapse only with some probability, so it is repeated. */
const STALLS = 10;

export interface StressRun {
  readonly run: Run;
  readonly stallUs: number;
  /** The time by which the system has had a quarter of the run to recover from the last stall. */
  readonly settledUs: number;
}

/**
 * Returns a run like `original`, except that the servers stall repeatedly during its first half. Queues and streams
 * keep running, so that their visibility and session timeouts can expire.
 *
 * @param longer - A finished continuation of `original`. Its largest latency spike determines the length of the stalls.
 */
export function createStressRun(original: Run, longer: Run): StressRun {
  const { nodes, untilUs } = original.cluster.spec;
  const stallUs = Math.max(1, Math.round(STALL_FACTOR * largestFluctuationUs(longer, untilUs / 2)));
  const servers = nodes.filter(
    ({ kind, program }) => kind !== "client" && program.forwarding?.isAsync !== true,
  );
  const fault = { do: "pause", nodes: servers.map(({ name }) => name), forUs: stallUs } as const;
  const faults = Array.from({ length: STALLS }, (_, index) => ({
    atUs: Math.round(((index + 1) * untilUs) / (2 * STALLS)),
    fault,
  }));
  const run = createRunWithFaults(original, `${original.seed}.stress`, faults);
  return { run, stallUs, settledUs: 0.75 * untilUs };
}

/** Returns the largest amount by which a client group's latency or a queue's lag exceeded its mean after `fromUs`. */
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
