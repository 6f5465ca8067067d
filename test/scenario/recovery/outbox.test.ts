import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

const SERVICES =
  "d: { program: single-node, nodes: 1, options: { cdc: { to: e, pollInterval: 10s } } }, e: { serviceTime: constant(10ms) }";
const CLIENTS = "c: { calls: d, rate: 10/s, arrivals: constant, mix: { write: 1 } }";

it.each([50, 55, 59])("does not count changes that await the next poll at %i s as a backlog", (seconds) => {
  // The 150 changes from 11 s to 26 s drain at about 75 per second, once the last attempt has timed out.
  expect(verdictOf(SERVICES, CLIENTS, "{ at: 12s, crash: e, for: 14s }", seconds)).toMatch(
    /^Recovered after (1\.[89]|2(\.[0-7])?) s: counted from 26 s /,
  );
});

it.each(["crash: e", "slow-node: e, factor: 20"])("detects the growing backlog after { %s }", (fault) => {
  expect(verdictOf(SERVICES, CLIENTS, `{ at: 12s, ${fault} }`, 70)).toMatch(
    /^No recovery.*backlog of "d" grew/,
  );
});

it("is inconclusive if no poll has encountered a persistent fault", () => {
  const faults = "{ at: 5s, slow-node: e, factor: 20 }, { at: 6s, slow-node: d, factor: 1.1 }";
  expect(verdictOf(SERVICES.replace("10s", "1h"), CLIENTS, faults, 30)).toMatch(/^Recovery inconclusive/);
});
