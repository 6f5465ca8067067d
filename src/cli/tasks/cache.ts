import { RandomStreams } from "../../kernel/index.ts";
import { countHits, createReplacement, type PolicyName } from "../../services/index.ts";
import type { KeyTrace } from "../input/key-trace/read-trace.ts";

interface Replays {
  readonly trace: KeyTrace;
  readonly policies: readonly PolicyName[];
  /** Cache capacities. */
  readonly capacities: readonly number[];
  /** Requests per microsecond. */
  readonly rate: number;
  readonly seed: string;
}

/**
 * Replays a trace of key accesses against a cache, once for each combination of eviction policy and capacity. Sends
 * each replay's hit count to the main thread through `publish`, ordered by policy and then by capacity.
 */
export default function replayTrace(
  { trace, policies, capacities, rate, seed }: Replays,
  publish: (hits: number) => void,
): void {
  for (const policy of policies)
    for (const size of capacities) {
      // Capacity beyond the number of distinct keys would only waste memory.
      const cache = createReplacement<number>(policy, Math.min(size, trace.distinct));
      publish(countHits(cache, trace.keys, { rate, random: new RandomStreams(seed).get("cache") }));
    }
}
