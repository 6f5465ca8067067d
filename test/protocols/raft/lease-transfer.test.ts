import { describe, expect, it } from "vitest";
import { checkHistory, MS, notesOf, runOf, SECOND, type Setup } from "./raft-cluster.ts";
import { isThorough } from "../../thorough.ts";

/**
 * Combines thesis §3.10 and §6.4.1. The leader n1 transfers leadership to n2, but TimeoutNow takes 600 ms to arrive. By
 * then n1 has aborted the transfer and resumed leading. n2 is elected even though the voters still receive n1's
 * heartbeats, and n1 learns of the election 110 ms late.
 */
const setup: Setup = {
  options: {
    initialLeader: "n1",
    reads: "lease",
    electionTimeout: "150ms..300ms",
    heartbeatInterval: "50ms",
  },
  latency: "2ms",
  untilUs: 2_200 * MS,
  workload: {
    clients: 4,
    rate: "800/s",
    mix: { read: 70, write: 30 },
    keys: 1,
    overrides: {
      c1: { target: "n1", policy: { retry: { maxAttempts: 1 } } },
      c2: { target: "n1", policy: { retry: { maxAttempts: 1 } } },
      c3: { target: "n2" },
      c4: { target: "n2" },
    },
  },
  faults: [
    [1 * SECOND, { do: "slow-link", from: ["n1"], to: ["n2"], factor: 1, addUs: 600 * MS, forUs: 30 * MS }],
    [1 * SECOND, { do: "admin", nodes: ["n1"], request: "transfer-leadership", target: ["n2"] }],
    [
      1_560 * MS,
      {
        do: "slow-link",
        from: ["n2", "n3", "n4", "n5"],
        to: ["n1"],
        factor: 1,
        addUs: 110 * MS,
        forUs: SECOND,
      },
    ],
  ],
};

describe("lease reads after an aborted leadership transfer", () => {
  it("never miss a write by the new leader", () => {
    let late = 0;
    for (let seed = 1; seed <= (isThorough ? 16 : 6); seed++) {
      const cluster = runOf(setup, seed);
      const elected = notesOf(cluster, "elected").filter((note) => note.timeUs > 1_600 * MS);
      if (elected.some((note) => cluster.nameOf(note.node) === "n2")) late++;
      expect(checkHistory(cluster).verdict, `seed ${seed}`).toBe("valid");
    }
    expect(late).toBeGreaterThan(0);
  });
});
