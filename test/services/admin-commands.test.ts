import { expect, it } from "vitest";
import { runOf, script } from "./answers-of.ts";

const DB = "db: { work: 1ms }";
const CACHE = `s: { program: cache, calls: db }\ndb: { program: single-node, nodes: 1 }`;
const BALANCER = "s: { program: balancer, calls: db }\ndb: { replicas: 2, work: 1ms }";
const STREAM = `s: { program: stream, groups: { g: { calls: db } } }\n${DB}`;
const RAFT = "s: { program: raft, nodes: 3 }";

/** Returns why commands had no effect. Each is `[time, fields]`; a client performs `operation` at 1 s. */
function reasonsOf(services: string, operation: string, ...commands: [string, string][]): string[] {
  const faults = commands.map(([at, fields]) => `{ at: ${at}, ${fields} }`).join(", ");
  const { missedFaults } = runOf(services, script([operation]), `faults: [${faults}]`, "4s").result();
  return missedFaults.map(({ timeUs, why }) => `${timeUs / 1e6} s: ${why}`);
}

it("reports a purge only while the cache is empty", () => {
  const purge = "ask: s, to: purge";
  expect(reasonsOf(CACHE, "read: x", ["500ms", purge], ["2s", purge], ["3s", purge])).toEqual([
    "0.5 s: the cache is empty",
    "3 s: the cache is empty",
  ]);
});

it("does not report a purge that empties one of several caches", () => {
  const caches = CACHE.replace("cache,", "cache, replicas: 2,");
  expect(reasonsOf(caches, "read: x", ["2s", "ask: s, to: purge"])).toEqual([]);
});

it("reports a redrive without dead letters", () => {
  expect(
    reasonsOf(`s: { program: queue, calls: db }\n${DB}`, "write: [x, 1]", ["2s", "ask: s, to: redrive"]),
  ).toEqual(["2 s: the dead-letter queue is empty"]);
});

it("reports a replay only before the first delivery", () => {
  const replay = "ask: s, to: replay";
  expect(reasonsOf(STREAM, "write: [x, 1]", ["500ms", replay], ["2s", replay])).toEqual([
    "0.5 s: the consumers are already at the oldest retained message",
  ]);
});

it("reports drain and ready if the backend is already in that state", () => {
  const [drain, ready] = ["ask: s, to: drain, about: db1", "ask: s, to: ready, about: db1"];
  expect(
    reasonsOf(BALANCER, "read: x", ["1s", ready], ["2s", drain], ["3s", drain], ["3500ms", ready]),
  ).toEqual(["1 s: db1 is not draining", "3 s: db1 is already draining"]);
});

it("reports the promotion of the primary", () => {
  const services = "s: { program: primary-backup, nodes: 2 }";
  expect(
    reasonsOf(services, "read: x", ["2s", "ask: s1, to: promote"], ["3s", "ask: s2, to: promote"]),
  ).toEqual(["2 s: s1 is already the primary"]);
});

it("reports a leadership transfer by a node that is not the leader", () => {
  const transfer = "to: transfer-leadership";
  expect(
    reasonsOf(RAFT, "read: x", ["1ms", `ask: s1, ${transfer}`], ["2s", `ask: s.leader, ${transfer}`]),
  ).toEqual(["0.001 s: s1 is not the leader"]);
});
