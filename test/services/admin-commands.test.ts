import { expect, it } from "vitest";
import { runOf, script } from "./harness.ts";

const DB = "db: { serviceTime: 1ms }";
const CACHE = `s: { program: cache, calls: db }\ndb: { program: single-node, nodes: 1 }`;
const BALANCER = "s: { program: load-balancer, calls: db }\ndb: { replicas: 2, serviceTime: 1ms }";
const STREAM = `s: { program: stream, consumerGroups: { g: { consumer: db } } }\n${DB}`;
const RAFT = "s: { program: raft, nodes: 3 }";

/**
 * Returns the reasons why commands had no effect. Each command is `[time, fields]`. A client performs `operation` at 1
 * s.
 */
function reasonsOf(services: string, operation: string, ...commands: [string, string][]): string[] {
  const faults = commands.map(([at, fields]) => `{ at: ${at}, ${fields} }`).join(", ");
  const { skippedFaults } = runOf(services, script([operation]), `faults: [${faults}]`, "4s").result();
  return skippedFaults.map(({ timeUs, why }) => `${timeUs / 1e6} s: ${why}`);
}

it("reports a purge as ineffective only while the cache is empty", () => {
  const purge = "admin: s, command: purge";
  expect(reasonsOf(CACHE, "read: x", ["500ms", purge], ["2s", purge], ["3s", purge])).toEqual([
    "0.5 s: the cache is empty",
    "3 s: the cache is empty",
  ]);
});

it("does not report a purge that empties one of several caches", () => {
  const caches = CACHE.replace("cache,", "cache, replicas: 2,");
  expect(reasonsOf(caches, "read: x", ["2s", "admin: s, command: purge"])).toEqual([]);
});

it("reports a redrive as ineffective if there are no dead letters", () => {
  expect(
    reasonsOf(`s: { program: queue, consumer: db }\n${DB}`, "write: [x, 1]", [
      "2s",
      "admin: s, command: redrive",
    ]),
  ).toEqual(["2 s: the dead-letter queue is empty"]);
});

it("reports a replay as ineffective only before the first delivery", () => {
  const replay = "admin: s, command: replay";
  expect(reasonsOf(STREAM, "write: [x, 1]", ["500ms", replay], ["2s", replay])).toEqual([
    "0.5 s: the consumers are already at the oldest retained message",
  ]);
});

it("reports drain and ready as ineffective if the backend is already in that state", () => {
  const [drain, ready] = ["admin: s, command: drain, target: db1", "admin: s, command: ready, target: db1"];
  expect(
    reasonsOf(BALANCER, "read: x", ["1s", ready], ["2s", drain], ["3s", drain], ["3500ms", ready]),
  ).toEqual(["1 s: db1 is not draining", "3 s: db1 is already draining"]);
});

it("reports promoting the current primary as ineffective", () => {
  const services = "s: { program: primary-backup, nodes: 2 }";
  expect(
    reasonsOf(
      services,
      "read: x",
      ["2s", "admin: s1, command: promote"],
      ["3s", "admin: s2, command: promote"],
    ),
  ).toEqual(["2 s: s1 is already the primary"]);
});

it("reports a leadership transfer as ineffective if the node is not the leader", () => {
  const transfer = "command: transfer-leadership";
  expect(
    reasonsOf(RAFT, "read: x", ["1ms", `admin: s1, ${transfer}`], ["2s", `admin: s.leader, ${transfer}`]),
  ).toEqual(["0.001 s: s1 is not the leader"]);
});
