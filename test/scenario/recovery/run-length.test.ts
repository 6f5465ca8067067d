import { expect, it } from "vitest";
import { generateGraph } from "./graphs.ts";
import { runOf } from "./oracle.ts";
import { verdictOf } from "./verdict.ts";

it.each([
  ["graph-372", 40],
  ["graph-397", 40],
  ["graph-882", 22],
  ["graph-937", 22],
])("gives %s the same recovery time in a longer run", (seed, seconds) => {
  const [short, long] = [seconds, 130].map((length) => {
    const run = runOf(generateGraph(seed), length);
    run.advance();
    return run.result().recovery;
  });
  expect(short).toMatchObject({ kind: "recovered" });
  expect(long).toEqual(short);
});

it.each([45, 150])("counts a slow tail that has ended in a run of %i s", (seconds) => {
  // One replica in ten warms up. Its latency of 2 + 10 / (0.1 + 0.009 t) ms exceeds 3 × 12 ms until t = 21.6 s.
  const verdict = verdictOf(
    "s: { replicas: 10, concurrency: 20, serviceTime: 10ms, warmUp: { duration: 100s, initialSpeed: 10% } }",
    "p: { calls: s, count: 10, rate: 100/s, mix: { read: 1 } }",
    "{ at: 10s, crash: s1, for: 1s }",
    seconds,
  );
  expect(verdict).toMatch(/^Recovered after 21\.[4-7] s/);
});
