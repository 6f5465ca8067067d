/** Measures the retries in the load of a system that has not recovered. They can be a cause or a consequence of the degradation. */
import { formatNumber, formatTime, valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../cluster/index.ts";
import { degradedOwners, type RecoveryEvidence } from "../../metrics/index.ts";

/** Retries are reported if they are at least this fraction of a system's requests, and at least this many. */
const MIN_RETRY_FRACTION = 0.25;
const MIN_RETRIES = 20;

/**
 * Describes the load in the second half of the observation for the degraded system that is sent the most retries. If only clients
 * show the degradation, every system of the subgraph is a candidate. Systems that are down are left out.
 *
 * @returns A clause, or undefined if there are few retries or the run does not sample the offered load.
 */
export function describeRetryLoad(
  { nodes, samples }: Cluster,
  evidence: RecoveryEvidence,
): string | undefined {
  const { faultEndUs, endUs, systems, outages } = evidence;
  const taken = valuesOf(samples.taken);
  const first = taken.find(({ timeUs }) => timeUs >= (faultEndUs + endUs) / 2);
  const last = taken.findLast(({ timeUs }) => timeUs <= endUs);
  if (first === undefined || last === undefined) return undefined;
  const loads = new Map<string, { requests: number; retries: number }>();
  samples.columns.forEach(({ node, name }, column) => {
    const system = nodes[node]!.spec.group;
    if (system === undefined || (name !== "offered" && name !== "offered retries")) return;
    const load = loads.get(system) ?? { requests: 0, retries: 0 };
    load[name === "offered" ? "requests" : "retries"] += last.values[column]! - first.values[column]!;
    loads.set(system, load);
  });
  const owners = new Set(degradedOwners(evidence));
  const measured = systems.filter(({ name }) => loads.has(name));
  const degraded = measured.filter(({ name }) => owners.has(name));
  const [most] = (degraded.length > 0 ? degraded : measured)
    .filter(({ name }) => outages.get(name)?.system !== name)
    .map(({ name }) => ({ name, ...loads.get(name)! }))
    .filter(({ requests, retries }) => retries >= Math.max(MIN_RETRIES, MIN_RETRY_FRACTION * requests))
    .sort((a, b) => b.retries - a.retries);
  if (most === undefined) return undefined;
  const rate = (count: number): string => formatNumber((count * 1e6) / (last.timeUs - first.timeUs));
  return `"${most.name}" was sent ${rate(most.requests)} requests per second from ${formatTime(first.timeUs)} to ${formatTime(last.timeUs)}, of which ${rate(most.retries)} were retries`;
}
