/**
 * Writes are routed by key and never by value, so a run with repeated values must lose, duplicate and reorder the same
 * writes as a run with unique values.
 */
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { isThorough } from "../../thorough.ts";
import { open, resultOf } from "../open.ts";

const WORKER = "w: { replicas: 2, concurrency: 9, serviceTime: exponential(200ms), calls: db }";

const FRONTS = [
  "s: { serviceTime: exponential(50ms), concurrency: 9, calls: db }",
  "s: { serviceTime: 1ms, concurrency: 9, calls: [db, b] }, b: { program: single-node, nodes: 1 }",
  "s: { program: load-balancer, calls: w }, " + WORKER,
  "s: { program: queue, consumer: w, visibilityTimeout: 400ms }, " + WORKER,
  "s: { program: queue, consumer: w, delivery: at-most-once }, " + WORKER,
  "s: { program: queue, consumer: w, deduplicationWindow: 1s, durable: false }, " + WORKER,
  "s: { program: stream, consumerGroups: { g: { consumer: w } } }, " + WORKER,
  "s: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 150ms }",
  "s: { program: single-node, nodes: 1, options: { cdc: db } }",
];

const STORES = [
  "program: single-node, nodes: 1",
  "program: single-node, nodes: 1, options: { idempotency: 1s }",
  "program: raft, nodes: 3",
  "program: primary-backup, nodes: 3, options: { mode: async }",
  "program: redis, nodes: 3",
  "program: chain, nodes: 4",
];

const CASES = FRONTS.length * STORES.length * (isThorough ? 100 : 3);

/** Returns the same scenario twice: with unique values, and with only 1, 2 and deletions. */
function generate(index: number): [unique: string, repeated: string] {
  const random = seedrandom(`${index}`);
  const between = (min: number, max: number): number => Math.round(min + random() * (max - min));
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const [front, store] = [
    FRONTS[index % FRONTS.length]!,
    STORES[Math.floor(index / FRONTS.length) % STORES.length]!,
  ];
  let lastMs = 1000;
  const steps = Array.from({ length: 8 }, () => ({
    atMs: (lastMs += between(20, 400)),
    value: pick([1, 2, null]),
  }));
  const caller = front.includes(WORKER) ? "w" : "s";
  const faults = Array.from({ length: 2 }, () => {
    const kind = pick([
      `crash: ${pick(["s", caller, "db"])}`,
      "cut: [s, c]",
      `slow-link: [${caller}, db], add: 2s`,
    ]);
    return `{ at: ${between(1000, lastMs)}ms, ${kind}, for: 300ms }`;
  });
  const untilMs = pick([lastMs + between(20, 600), 12_000]);
  const text = (values: readonly (number | null)[]): string => `lightcone: 2
title: T
services: { ${front}, db: { ${store} } }
clients: { p: { calls: s, count: [c], script: [${steps.map(({ atMs }, at) => `{ at: ${atMs}ms, client: c, write: [k, ${values[at]}] }`).join(", ")}] } }
faults: [${faults.join(", ")}]
checks: [at-least-once, at-most-once, ordered-delivery]
metrics: [updates-undelivered, updates-duplicated, updates-reordered, discarded-writes]
run: { until: ${untilMs}ms }`;
  return [text(steps.map((_, at) => at + 1)), text(steps.map(({ value }) => value))];
}

function outcomeOf(text: string) {
  const { checks, metrics } = resultOf(open(text));
  return { checks: checks.map(({ name, verdict }) => `${name}: ${verdict}`), metrics };
}

it("reaches the same delivery verdicts and counts with repeated values as with unique ones", () => {
  const seen = new Set<string>();
  for (let index = 0; index < CASES; index++) {
    const [unique, repeated] = generate(index);
    const expected = outcomeOf(unique);
    expect(outcomeOf(repeated), repeated).toEqual(expected);
    for (const check of expected.checks) seen.add(check);
  }
  for (const name of ["at-least-once", "at-most-once", "ordered-delivery"])
    expect(Array.from(seen)).toEqual(expect.arrayContaining([`${name}: valid`, `${name}: invalid`]));
}, 600_000);
