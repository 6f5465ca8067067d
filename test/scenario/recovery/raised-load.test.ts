import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const CLIENT = "p: { calls: s, rate: 5/s, mix: { read: 1 } }";
const CRASH = "{ at: 60s, crash: s1, for: 2s }";
const RISE = "{ at: 61s, load: p, to: 5.01/s }";
const HIDDEN_HARM =
  /^Recovery inconclusive: the mean latency .* against 22 ms without the faults, but the baseline has a different load/;
const service = (warmUp = ""): string => `s: { work: 20ms, slots: 20, ${warmUp} }`;

describe.each([
  ["a load change", CLIENT, `${CRASH}, ${RISE}`],
  [
    "a client group that joins",
    `${CLIENT}, b: { calls: s, rate: 0.1/s, from: 61s, mix: { read: 1 } }`,
    CRASH,
  ],
])("a small lasting rise of the load through %s", (_, clients, faults) => {
  it("does not hide a warm-up that is still in progress", () => {
    expect(verdictOf(service("warmUp: { for: 600s, from: 5% }"), clients, faults, 90)).toMatch(HIDDEN_HARM);
  });

  it("does not withhold a recovery without a warm-up", () => {
    expect(verdictOf(service(), clients, faults, 90)).toMatch(/^Recovered/);
  });
});

it("does not let a small rise of the load hide a warm-up that has ended", () => {
  const verdict = verdictOf(service("warmUp: { for: 120s, from: 5% }"), CLIENT, `${CRASH}, ${RISE}`, 240);
  expect(verdict).toMatch(HIDDEN_HARM);
});
