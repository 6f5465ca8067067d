import { RandomStreams } from "../../kernel/index.ts";
import { countHits, createReplacement, type KeyTrace, type PolicyName } from "../../services/index.ts";

interface Replays {
  readonly trace: KeyTrace;
  readonly policies: readonly PolicyName[];
  /** Cache sizes. */
  readonly entries: readonly number[];
  /** Requests per µs. */
  readonly rate: number;
  readonly seed: string;
}

/** Publishes the hit count of each replay: all sizes of the first policy, then those of the next. */
export default function replayTrace(
  { trace, policies, entries, rate, seed }: Replays,
  publish: (hits: number) => void,
): void {
  for (const policy of policies)
    for (const size of entries) {
      // More entries than keys make no difference, and would only take memory.
      const cache = createReplacement<number>(policy, Math.min(size, trace.distinct));
      publish(countHits(cache, trace.keys, { rate, random: new RandomStreams(seed).get("cache") }));
    }
}
