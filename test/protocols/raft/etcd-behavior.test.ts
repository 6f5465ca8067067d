import { describe, expect, it } from "vitest";
import { MS, notesOf, runOf, SECOND, type Setup } from "./raft-cluster.ts";

/**
 * The expected behavior was measured on five etcd 3.4.23 processes with default settings. See also
 * scenarios/validation/etcd-failover.yaml.
 */
const etcd: Setup = {
  options: {
    electionTimeout: "1s..2s",
    heartbeatInterval: "100ms",
    tick: "100ms",
    checkQuorum: true,
    initialLeader: "n1",
  },
  latency: "0.1ms..0.3ms",
  untilUs: 10 * SECOND,
};
const seeds = Array.from({ length: 20 }, (_, seed) => seed);

describe("compatibility with etcd", () => {
  it("a follower paused for 4 s triggers no election, because heartbeats are buffered for it", () => {
    for (const seed of seeds) {
      const pausedUs = (3_000 + 5 * seed) * MS;
      const faults: Setup["faults"] = [[pausedUs, { do: "pause", nodes: ["n5"], forUs: 4 * SECOND }]];
      expect(notesOf(runOf({ ...etcd, faults }, seed), "elected")).toEqual([]);
    }
  });

  it("a leader steps down 1 to 2 s after a majority is paused", () => {
    const times = seeds.map((seed) => {
      const pausedUs = (3_000 + 50 * seed) * MS;
      const faults: Setup["faults"] = [[pausedUs, { do: "pause", nodes: ["n3", "n4", "n5"] }]];
      const roles = notesOf(runOf({ ...etcd, faults }, seed), "role");
      return roles.find(({ node, text }) => node === 0 && text === "follower")!.timeUs - pausedUs;
    });
    expect(Math.min(...times)).toBeGreaterThan(950 * MS);
    expect(Math.max(...times)).toBeLessThan(2_100 * MS);
    expect(Math.max(...times) - Math.min(...times), "spread evenly").toBeGreaterThan(700 * MS);
  });
});
