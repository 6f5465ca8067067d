import type { LevelResult } from "./level-result.ts";

/** Levels that are usually stated as an adjective. The others are stated by name: "Snapshot isolation violated". */
const ADJECTIVES: ReadonlyMap<string, readonly [adjective: string, noun: string]> = new Map([
  ["linearizable", ["linearizable", "linearizability"]],
  ["sequential", ["sequentially consistent", "sequential consistency"]],
  ["causal", ["causally consistent", "causal consistency"]],
  ["pram", ["PRAM consistent", "PRAM consistency"]],
  ["prefix", ["prefix consistent", "prefix consistency"]],
  ["serializable", ["serializable", "serializability"]],
  ["strict-serializable", ["strictly serializable", "strict serializability"]],
  ["strong-session-serializable", ["strong session serializable", "strong session serializability"]],
]);

/**
 * Formats the verdict on a consistency level as a phrase that needs no icon: "Linearizable", "Not linearizable",
 * "Linearizability unknown", "Read committed satisfied".
 */
export function formatLevelVerdict(level: string, verdict: LevelResult["verdict"] | "inapplicable"): string {
  const [adjective, noun = level.replaceAll("-", " ")] = ADJECTIVES.get(level) ?? [];
  const phrase = {
    valid: adjective ?? `${noun} satisfied`,
    invalid: adjective === undefined ? `${noun} violated` : `not ${adjective}`,
    unknown: `${noun} unknown`,
    inapplicable: `${noun} not checked`,
  }[verdict];
  return phrase.charAt(0).toUpperCase() + phrase.slice(1);
}
