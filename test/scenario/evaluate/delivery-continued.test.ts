/** Compares the delivery checks of runs that end during a fault with those of the same runs after every fault has ended. */
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { isThorough } from "../../thorough.ts";
import { evaluate, open } from "../open.ts";

const STORES = [
  "program: raft, nodes: 3",
  "program: primary-backup, nodes: 3",
  "program: primary-backup, nodes: 3, options: { mode: async }",
  "program: primary-backup, nodes: 3, options: { mode: semi-sync }",
  "program: primary-backup, nodes: 3, options: { fencing: false }",
  "program: primary-backup, nodes: 3, options: { mode: async, fencing: false }",
  "program: redis, nodes: 3",
  "program: chain, nodes: 4",
];

const FRONTS = [
  "s: { serviceTime: 1ms, concurrency: 999, calls: db }",
  "s: { serviceTime: 1ms, concurrency: 999, calls: [db, b] }, b: { program: single-node, nodes: 1 }",
  "s: { program: queue, consumer: w, visibilityTimeout: 500ms }, w: { concurrency: 99, serviceTime: exponential(150ms), calls: db }",
  "s: { program: stream, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 5ms, calls: db }",
  "s: { program: cache, calls: db, writePolicy: write-behind }",
];

const SHORT_MS = 10_000;
const CASES = isThorough ? 3500 : 140;

/** Returns a scenario without its `run` section. About half of its faults outlast the short run. */
function generate(store: string, seed: string): string {
  const random = seedrandom(seed);
  const between = (min: number, max: number): number => Math.round(min + random() * (max - min));
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const faults = Array.from({ length: pick([1, 2, 3]) }, () => {
    const atMs = between(pick([1000, 1000, SHORT_MS - 500]), SHORT_MS - 10);
    const forMs = between(100, 3000) + pick([0, SHORT_MS - atMs]);
    const kind = pick(["crash", "pause", "isolate", "disk-stall"]);
    return `{ at: ${atMs}ms, ${kind}: ${pick(["db1", "db2", "db3", "db.leader", "[db1, db3]", "db", "db.followers"])}, for: ${forMs}ms }`;
  });
  return `lightcone: 2
title: T
services: { ${pick(FRONTS)}, db: { ${store} } }
clients: { p: { calls: s, rate: 8/s, keys: ${pick([3, 5000])}, mix: { write: 3, delete: ${pick([0, 1])} }, until: ${pick([8, 10])}s } }
faults: [${faults.join(", ")}]
checks: [at-least-once, at-most-once, ordered-delivery]
metrics: [updates-undelivered, discarded-writes, lost-updates]`;
}

function resultOf(text: string, untilMs: number) {
  const run = createRun(open(`${text}\nrun: { until: ${untilMs}ms }`));
  run.advance();
  return evaluate(run);
}

it("never retracts a violation or a loss when the run continues", () => {
  let violations = 0;
  for (let index = 0; index < CASES; index++) {
    const text = generate(STORES[index % STORES.length]!, `${index}`);
    const [short, long] = [resultOf(text, SHORT_MS), resultOf(text, 3 * SHORT_MS)];
    const violated = short.checks.filter(({ verdict }) => verdict === "invalid").map(({ name }) => name);
    violations += violated.length;
    const withdrawn = long.checks.filter(
      ({ name, verdict }) => verdict === "valid" && violated.includes(name),
    );
    const fallen = Object.entries(short.metrics).filter(
      ([name, count]) => (count ?? 0) > (long.metrics[name] ?? Infinity),
    );
    expect({ withdrawn, fallen }, text).toEqual({ withdrawn: [], fallen: [] });
    // Unless a duplicate or a reordered update overwrote it, an update can be missing from the final state only after a discard.
    for (const { metrics, checks } of [short, long])
      if (metrics["lost-updates"] && checks.slice(1).every(({ verdict }) => verdict !== "invalid"))
        expect(metrics["discarded-writes"], text).not.toBe(0);
  }
  expect(violations).toBeGreaterThan(CASES / 20);
}, 600_000);
