import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const reads = "arrivals: constant, mix: { read: 1 }, policy: {}";
const SLOWER = "{ at: 5s, change: s, to: { work: 10ms } }";

it(
  "finds a later overload beside an unrelated service with over a million events",
  { timeout: 60_000 },
  () => {
    // From 20 s on, 120 requests per second arrive at a capacity of 100.
    const services = "s: { slots: 1, work: 5ms }, z: { slots: 1000, work: 1ms }";
    const clients = `p: { calls: s, rate: 20/s, ${reads} }, o: { calls: s, rate: 100/s, from: 20s, ${reads} }, busy: { calls: z, rate: 18000/s, ${reads} }`;
    expect(verdictOf(services, clients, SLOWER, 15)).toMatch(
      /^Recovery inconclusive.*if the run continues to 30s/,
    );
  },
);

it("is inconclusive if the lookahead exceeds the budget", () => {
  const verdict = (events: number): string =>
    verdictOf("s: { work: 5ms }", `p: { calls: s, rate: 20/s, ${reads} }`, SLOWER, 15, events);
  expect(verdict(5_000)).toMatch(
    /^Recovery inconclusive.*lookahead exceeded the budget of 5000 events\. Raise run\.budget/,
  );
  expect(verdict(50_000)).toMatch(/^Recovered immediately/);
});

it.each([
  ["lookahead", SLOWER],
  ["control run", "{ at: 5s, change: s, to: { work: 100ms } }"],
])("is inconclusive if the %s is interrupted", (name, fault) => {
  const run = createRun(
    open(
      `lightcone: 1\ntitle: T\nservices: { s: { slots: 1, work: 5ms } }\nclients: { p: { calls: s, rate: 20/s, ${reads} } }\nfaults: [${fault}]\nrun: { until: 15s }`,
    ),
  );
  run.advance();
  expect(run.result({ shouldStop: () => true }).recovery).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringContaining(`the ${name} was interrupted`) as string,
  });
});

it.each([47, 48, 49, 50, 51, 52])(
  "does not excuse a slowdown at %i/s with the load of other clients",
  (rate) => {
    const services = "a: { slots: 100, work: 10ms }, b: { slots: 10, work: 1ms }";
    const clients = `p: { calls: a, rate: ${rate}/s, mix: { read: 1 }, policy: {} }, o: { calls: b, rate: 10/s }`;
    const faults = "{ at: 10s, slow-node: a1, factor: 10 }, { at: 20s, load: o, to: 11/s }";
    expect(verdictOf(services, clients, faults, 40)).toMatch(/^No recovery/);
  },
);
