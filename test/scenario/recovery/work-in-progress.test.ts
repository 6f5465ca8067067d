import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const QUEUE = "program: queue, calls: s, prefetch: 100";
const STREAM = "program: stream, partitions: 4, groups: { g: { calls: s, inFlight: 50 } }";
const SLOWER = "{ at: 5s, change: s, to: { work: 500ms } }";

function verdict(holder: string, faults: string, slots = 100): string {
  return verdictOf(
    `q: { ${holder} }, s: { slots: ${slots}, work: 5ms, replicas: 2 }`,
    "p: { calls: q, rate: 50/s, keys: 100, mix: { write: 1 } }",
    faults,
    25,
  );
}

// By Little's law, 50/s × 500 ms = 25 messages are in progress, in 200 slots.
it.each([QUEUE, STREAM])("keeps up with more messages in progress: %s", (holder) => {
  expect(verdict(holder, SLOWER)).toMatch(/^Keeping up/);
});

it.each([
  ["stay at a paused consumer", QUEUE, `${SLOWER}, { at: 5s, pause: s1 }`, 100],
  ["never finish", QUEUE, "{ at: 5s, change: s, to: { work: 1h } }", 100],
  ["pile up in the queue of a consumer", "program: queue, calls: s, prefetch: 1000", SLOWER, 10],
])("does not recover if messages %s", (_, holder, faults, slots) => {
  expect(verdict(holder, faults, slots)).toMatch(/^(No recovery|Recovery inconclusive)/);
});
