// End-to-end tests from trace bytes to hit counts, using third-party traces and a generated trace in the same format.
import { expect, it } from "vitest";
import { parseKeyTrace } from "../../../src/cli/input/key-trace/read-trace.ts";
import { countHits, createReplacement, type PolicyName } from "../../../src/services/index.ts";
import { createDraw } from "../../checkers/random-history.ts";
import { readCorpusFile } from "../../setup/corpora.ts";
import { needsCorpora } from "../../setup/skips.ts";
import { createEvictionEnvironment } from "./environment.ts";
import { naiveEvictionPolicies } from "./naive-policies.ts";

const POLICIES = ["lru", "fifo", "clock", "sieve", "s3-fifo"] as const;

// Hit counts of other implementations of these policies (Zhang et al., NSDI 2024; Yang et al., SOSP 2023).
for (const [name, capacity, hits] of [
  ["sprite", 500, [104_922, 98_632, 104_980, 97_273, 105_779]],
  ["cpp", 50, [838, 969, 922, 4_008, 4_163]],
] as const) {
  it(`matches the known hit counts on the LIRS trace "${name}"`, needsCorpora, () => {
    const bytes = readCorpusFile(`traces/${name}.txt`);
    expect(POLICIES.map((policy) => replay(bytes, policy, capacity))).toEqual(hits);
  });
}

it.each([50, 500])("matches the hit counts of naive models on a generated trace, capacity %i", (capacity) => {
  const keys = generateKeys(capacity);
  // In the LIRS format, a line with an asterisk is not a request.
  const lines = keys.flatMap((key, index) => (index % 1_000 === 999 ? [key, "*"] : [key]));
  const bytes = Buffer.from(lines.join("\n"));
  const expected = POLICIES.map((policy) => {
    if (policy === "s3-fifo") return countNaiveS3FifoHits(keys, capacity);
    const cache = naiveEvictionPolicies[policy]!(capacity);
    return keys.filter((key) => cache.request(key)[0]).length;
  });
  expect(new Set(expected).size, "the trace distinguishes the policies").toBe(POLICIES.length);
  expect(POLICIES.map((policy) => replay(bytes, policy, capacity))).toEqual(expected);
});

function replay(bytes: Buffer, policy: PolicyName, capacity: number): number {
  const trace = parseKeyTrace(bytes, "trace.txt");
  if (!trace.ok) throw new Error("cannot read the trace");
  return countHits(
    createReplacement<number>(policy, capacity),
    trace.value.keys,
    createEvictionEnvironment(),
  );
}

/** Mixes skewed requests to a drifting hot set, a loop that is larger than the cache, and keys that are used once. */
function generateKeys(capacity: number): number[] {
  const draw = createDraw(1);
  let loopPosition = 0;
  return Array.from({ length: 20_000 }, (_, index) => {
    const choice = draw(10);
    if (choice < 6) return Math.floor(index / 100) + draw(1 + draw(2 * capacity));
    return choice < 9 ? 100_000 + (loopPosition++ % (2 * capacity)) : 200_000 + index;
  });
}

/**
 * Counts the hits of a naive S3-FIFO (Yang et al., SOSP 2023) on arrays, oldest first: a 10% small queue, a 90% main
 * queue, and a ghost queue as long as the main one.
 */
function countNaiveS3FifoHits(keys: readonly number[], capacity: number): number {
  const mainSize = capacity - Math.floor(capacity / 10);
  const [small, main, ghost]: [number[], number[], number[]] = [[], [], []];
  const frequencies = new Map<number, number>();
  const evictOrMove = (): void => {
    const isFromMain = main.length > mainSize || small.length === 0;
    const key = (isFromMain ? main : small).shift()!;
    const frequency = frequencies.get(key)!;
    if (frequency >= (isFromMain ? 1 : 2)) {
      frequencies.set(key, isFromMain ? frequency - 1 : 0);
      main.push(key);
      return;
    }
    frequencies.delete(key);
    if (!isFromMain && ghost.push(key) > mainSize) ghost.shift();
  };
  let hits = 0;
  for (const key of keys) {
    const frequency = frequencies.get(key);
    if (frequency !== undefined) {
      frequencies.set(key, Math.min(3, frequency + 1));
      hits++;
      continue;
    }
    const ghostIndex = ghost.indexOf(key);
    if (ghostIndex >= 0) ghost.splice(ghostIndex, 1);
    while (frequencies.size >= capacity) evictOrMove();
    (ghostIndex >= 0 ? main : small).push(key);
    frequencies.set(key, 0);
  }
  return hits;
}
