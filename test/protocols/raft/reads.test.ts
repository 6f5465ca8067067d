import { describe, expect, it } from "vitest";
import { appendEntries, RaftHarness } from "./raft-harness.ts";
import { checkHistory, MS, runOf, SECOND, type Setup } from "./raft-cluster.ts";

/**
 * Returns a setup in which the leader n1 has a drifting clock and is isolated at 1 s. c1 continues to read from n1
 * while c2 writes to other nodes.
 */
function slowLeader(reads: "lease" | "read-index", ppm: number): Setup {
  return {
    options: { initialLeader: "n1", reads, heartbeatInterval: "10ms" },
    workload: {
      clients: 2,
      thinkTime: "2ms",
      policy: { preset: "failover", timeout: "50ms" },
      overrides: { c1: { target: "n1" }, c2: { target: "random" } },
    },
    faults: [
      [0, { do: "clock-drift", nodes: ["n1"], ppm }],
      [SECOND, { do: "isolate", nodes: ["n1"], forUs: 800 * MS }],
    ],
    untilUs: 3 * SECOND,
  };
}

describe("reads", () => {
  it("under a lease are stale only if the leaseholder's clock is slow", () => {
    let stale = 0;
    for (let seed = 1; seed <= 10; seed++) {
      if (checkHistory(runOf(slowLeader("lease", -800_000), seed)).verdict === "invalid") stale++;
      expect(checkHistory(runOf(slowLeader("lease", 0), seed)).verdict).toBe("valid");
      expect(checkHistory(runOf(slowLeader("read-index", -800_000), seed)).verdict).toBe("valid");
    }
    expect(stale).toBeGreaterThan(5);
  });

  it("are not confirmed by a reply to a heartbeat from an earlier term, whose sender may be leader again", () => {
    const voter = new RaftHarness().receive(1, appendEntries(4, [0, 0])).sync();
    voter.receive(2, appendEntries(2, [0, 0], [], { round: 442 })).sync();
    expect(voter.sent("AppendEntriesReply").at(-1)).toMatchObject({ term: 4, success: false, round: 0 });
  });

  it("from any node's local state are stale, and the checker detects it", () => {
    for (let seed = 1; seed <= 5; seed++) {
      const setup: Setup = {
        options: { reads: "local" },
        workload: { clients: 3, thinkTime: "5ms", target: "random" },
        untilUs: 2 * SECOND,
      };
      const cluster = runOf(setup, seed);
      expect(cluster.violations).toEqual([]);
      expect(checkHistory(cluster).verdict).toBe("invalid");
    }
  });
});
