import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

function verdict(delay: string, keys: number, fault: string, seconds: number): string {
  return verdictOf(
    `q: { program: cache, calls: s, writePolicy: write-behind, flushInterval: ${delay} }, s: { serviceTime: 1ms }`,
    `p: { calls: q, rate: 20/s, keys: ${keys}, mix: { write: 1 } }`,
    fault,
    seconds,
  );
}

it("counts overdue keys, not the writes that they supersede", () => {
  expect(verdict("1s", 10, "{ at: 5s, cut: [q, s] }", 30)).toMatch(
    /^No recovery.*backlog of "q" is 10 at 30 s/,
  );
});

it("detects that the flush of a single key has stalled", () => {
  expect(verdict("100ms", 1, "{ at: 5s, cut: [q, s] }", 20)).toMatch(
    /^No recovery within 15 s: a flush of "q" is 14\.\d s overdue at 20 s$/,
  );
});

it.each([1, 100])("recovers at the next flush after a failed flush of %i keys", (keys) => {
  // The flush at 30 s fails, and the one at 60 s succeeds.
  expect(verdict("30s", keys, "{ at: 25s, crash: s, for: 10s }", 80)).toMatch(/^Recovered after 25\.\d s/);
});

it("is inconclusive until a flush has encountered a persistent fault", () => {
  expect(verdict("1h", 100, "{ at: 5s, reconfigure: s, to: { serviceTime: 100s } }", 20)).toMatch(
    /^Recovery inconclusive: the write-behind timer of q1 does not fire until 3600s/,
  );
});

// The number of keys bounds the backlog, but the store accepts only 5 of the 20 writes per second.
it("does not keep up while the store rejects most flushes", () => {
  expect(verdict("200ms", 20, "{ at: 5s, reconfigure: s, to: { rateLimit: 5/s } }", 40)).toMatch(
    /^No recovery/,
  );
});
