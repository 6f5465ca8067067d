/** Plans the random crashes that the `failures` key of a system asks for. See docs/faults.md. */
import { assert, withoutKeys } from "../../base/index.ts";
import { RandomStreams, sampleUncappedUs, type RandomStream } from "../../kernel/index.ts";
import type { PlannedFault } from "../../runtime/index.ts";
import { hasFailures, type System } from "../topology/systems.ts";

/** The maximum number of failures in a typical run. */
export const MAX_FAILURES = 10_000;

/** Leaves a margin for other seeds, and fits into the fault schedule together with the faults of a nemesis. */
const HARD_FAILURE_LIMIT = 12_500;

/** Returns the crashes of all nodes in time order. Each node uses the random stream `failures:NODE`. */
export function planFailures(systems: readonly System[], untilUs: number, seed: string): PlannedFault[] {
  const streams = new RandomStreams(seed);
  const planned: PlannedFault[] = [];
  for (const system of systems)
    for (const crash of drawFailures(system, untilUs, (node) => streams.get(`failures:${node}`)))
      assert(
        planned.push(crash) <= HARD_FAILURE_LIMIT,
        "too many random failures with this seed; raise `mtbf`",
      );
  return planned.sort((a, b) => a.atUs - b.atUs);
}

/**
 * Returns the system at which a typical run exceeds `MAX_FAILURES`, if any. The failures are drawn and counted, because
 * the mean of a skewed distribution says little about their number.
 */
export function findExcessFailures(systems: readonly System[], untilUs: number): System | undefined {
  let count = 0;
  return systems.filter(hasFailures).find((system) => {
    const random = new RandomStreams("count").get("failures");
    for (const _ of drawFailures(system, untilUs, () => random)) if (++count > MAX_FAILURES) return true;
    return false;
  });
}

/** Yields the crashes of each node, which alternates between running and being repaired. */
function* drawFailures(
  { replicas, settings: { failures, replicaSet } }: System,
  untilUs: number,
  streamOf: (node: string) => RandomStream,
): Iterable<PlannedFault> {
  if (failures === undefined) return;
  const { mtbf, mttr, until = Infinity } = failures;
  const series = until > untilUs && { series: { isEndless: until === Infinity } };
  // A failure that is skipped needs no repair. Memoryless failures therefore arrive at all times, and are skipped during one.
  const isPoisson = replicaSet !== undefined && mtbf.kind === "exponential";
  for (const node of replicas) {
    const random = streamOf(node);
    let atUs = Math.max(1, sampleUncappedUs(mtbf, random));
    while (atUs < Math.min(until, untilUs)) {
      const forUs = Math.max(1, sampleUncappedUs(mttr, random));
      yield {
        atUs,
        fault: { do: "crash", nodes: [node], forUs },
        ...series,
        ...(replicaSet && { requiresReplicaOn: node }),
      };
      atUs += (isPoisson ? 0 : forUs) + Math.max(1, sampleUncappedUs(mtbf, random));
    }
  }
}

type Data = Readonly<Record<string, unknown>>;

/** Removes `failures` from every system in the data of a valid scenario. */
export function withoutFailures(data: Data): Data {
  const { cluster, services } = data as { cluster?: Data; services?: Record<string, Data> };
  const systems = Object.entries(services ?? {}).map(([name, one]) => [name, withoutKeys(one, ["failures"])]);
  return {
    ...data,
    ...(cluster && { cluster: withoutKeys(cluster, ["failures"]) }),
    ...(services && { services: Object.fromEntries(systems) as Data }),
  };
}
