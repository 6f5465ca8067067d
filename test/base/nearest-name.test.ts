import { describe, expect, it } from "vitest";
import { nearestName } from "../../src/base/index.ts";

describe("the nearest name", () => {
  it.each([
    ["raff", ["graft", "raft"], "raft"],
    ["retries", ["tries", "retry"], "retry"],
    ["latncy", ["time-to-leader", "latency mean", "latency p99"], "latency mean"],
    ["latncy p99", ["latency p95", "latency p99"], "latency p99"],
    ["paxos", ["raft", "multi-paxos"], "multi-paxos"],
    ["elections", ["leader", "elected"], "elected"],
  ])("to %s among %j is %s", (wanted, known, nearest) => {
    expect(nearestName(wanted, known)).toBe(nearest);
  });

  it.each([
    ["zzzzzz", ["raft", "latency mean"]],
    ["lifo", ["fifo", "priority"]],
    ["MRU", ["lru"]],
    ["maxReplicas", ["minReplicas"]],
    ["of", ["time to leader"]],
    ["x".repeat(65), ["x".repeat(64)]],
  ])("to %s is undefined if no name is similar", (wanted, known) => {
    expect(nearestName(wanted, known)).toBeUndefined();
  });
});
