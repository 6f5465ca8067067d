import { describe, expect, it } from "vitest";
import { checkHistory, MS, runOf, SECOND, type Setup } from "./raft-cluster.ts";
import { type RaftOptions } from "../../../src/protocols/raft/options.ts";

/**
 * A deliberate bug, a schedule that triggers it, and the invariants that detect it. Correct Raft must pass the same
 * schedule, which shows that the bug causes the violation.
 */
interface KnownBad {
  readonly bug: RaftOptions["bug"];
  readonly story: string;
  readonly setup: Setup;
  readonly caughtBy: readonly string[];
  /** Whether the bug also makes the history non-linearizable. */
  readonly losesWrites: boolean;
}

/** Constant network and fsync latencies, so that every time in a schedule can be computed by hand. */
const exact = { latency: "5ms", sync: "1ms", untilUs: 2 * SECOND } as const;
const far = ["n3", "n4", "n5"];

const schedules: readonly KnownBad[] = [
  {
    bug: "forget-vote-on-restart",
    story: "n3 and n4 elect n1, crash, and elect n2 in the same term, whose request was on its way",
    caughtBy: ["raft/vote-durability", "raft/election-safety"],
    losesWrites: false,
    setup: {
      ...exact,
      options: { electionTimeout: "300ms" },
      faults: [
        [1 * MS, { do: "crash", nodes: far, forUs: 100 * MS }],
        [1 * MS, { do: "cut", from: ["n1"], to: ["n2"] }],
        [1 * MS, { do: "slow-link", from: ["n2"], to: far, factor: 1, addUs: 50 * MS }],
        [314 * MS, { do: "crash", nodes: ["n3", "n4"], forUs: 36 * MS }],
      ],
    },
  },
  {
    bug: "commit-old-term",
    story: "Figure 8: n1 commits an entry of term 1 in term 4; n5, elected in term 6, overwrites it",
    caughtBy: ["raft/leader-completeness"],
    losesWrites: false,
    setup: {
      ...exact,
      options: { electionTimeout: "300ms", initialLeader: "n1", maxBatch: 1 },
      workload: {
        clients: 1,
        policy: { preset: "failover", retry: { maxAttempts: 1 } },
        target: "n1",
        script: [{ at: "120ms", client: "c1", write: ["x", 1] }],
      },
      faults: [
        // (a) The entry of term 1 at index 2 reaches n2 only.
        [110 * MS, { do: "cut", from: ["n1"], to: far, forUs: 40 * MS }],
        // (b) Only n5 can be elected, in term 2. Its entry at index 2 reaches no other node.
        [140 * MS, { do: "crash", nodes: ["n1", "n2"], forUs: 290 * MS }],
        [140 * MS, { do: "crash", nodes: ["n3", "n4"], forUs: 60 * MS }],
        [414 * MS, { do: "cut", from: ["n5"], to: ["n3", "n4"], forUs: 40 * MS }],
        [420 * MS, { do: "crash", nodes: ["n5"], forUs: 360 * MS }],
        // (c) n1 leads term 4 and replicates index 2 to n3 and n4, but no entry of term 4.
        [760 * MS, { do: "cut", from: ["n1"], to: ["n3", "n4"] }],
        [770 * MS, { do: "crash", nodes: ["n1", "n2"] }],
        // (d) n5 restarts, and its last entry has the later term.
      ],
    },
  },
  {
    bug: "ack-before-sync",
    story: "all nodes lose power before an acknowledged entry is synced to disk",
    caughtBy: ["raft/leader-completeness", "raft/state-machine-safety"],
    losesWrites: true,
    setup: {
      ...exact,
      sync: "40ms",
      options: { initialLeader: "n1" },
      workload: {
        clients: 2,
        target: "n1",
        script: [
          { at: "200ms", client: "c1", write: ["x", 1] },
          { at: "1.5s", client: "c2", read: "x" },
        ],
      },
      faults: [[230 * MS, { do: "crash", nodes: ["all"], forUs: 100 * MS }]],
    },
  },
  {
    bug: "match-index-too-high",
    story: "n1 treats heartbeat responses as acknowledgments of a later write, which reached only n2",
    caughtBy: ["raft/leader-completeness", "raft/state-machine-safety"],
    losesWrites: true,
    setup: {
      ...exact,
      options: { initialLeader: "n1" },
      workload: {
        clients: 3,
        target: "n1",
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "152ms", client: "c2", write: ["x", 2] },
          { at: "1.5s", client: "c3", read: "x" },
        ],
      },
      faults: [
        [156 * MS, { do: "cut", from: ["n1"], to: far }],
        [166 * MS, { do: "crash", nodes: ["n1", "n2"], forUs: 1_000 * MS }],
      ],
    },
  },
  {
    bug: "commit-most-frequent",
    story:
      "n1 and n2 have a write, and n3, n4 and n5 each stopped at another one: two is the most that agree",
    caughtBy: ["raft/leader-completeness", "raft/state-machine-safety"],
    losesWrites: true,
    setup: {
      ...exact,
      options: { initialLeader: "n1" },
      workload: {
        clients: 3,
        target: "n1",
        script: [
          { at: "100ms", client: "c1", write: ["x", 1] },
          { at: "130ms", client: "c1", write: ["x", 2] },
          { at: "160ms", client: "c2", write: ["x", 3] },
          { at: "1.5s", client: "c3", read: "x" },
        ],
      },
      faults: [
        [90 * MS, { do: "cut", from: ["n1"], to: ["n5"] }],
        [120 * MS, { do: "cut", from: ["n1"], to: ["n4"] }],
        [150 * MS, { do: "cut", from: ["n1"], to: ["n3"] }],
        [185 * MS, { do: "crash", nodes: ["n1", "n2"], forUs: 1_000 * MS }],
      ],
    },
  },
  {
    bug: "cut-by-late-append",
    story: "a message with the write of y comes late, when n2 has a later write, too",
    caughtBy: ["raft/leader-completeness", "raft/state-machine-safety"],
    losesWrites: true,
    setup: {
      ...exact,
      nodes: 3,
      options: { initialLeader: "n1" },
      workload: {
        clients: 3,
        target: "n1",
        script: [
          { at: "60ms", client: "c1", write: ["x", 1] },
          { at: "118ms", client: "c1", write: ["y", 1] },
          { at: "128ms", client: "c2", write: ["x", 2] },
          { at: "1.5s", client: "c3", read: "x" },
        ],
      },
      faults: [
        [90 * MS, { do: "cut", from: ["n1"], to: ["n3"] }],
        [120 * MS, { do: "slow-link", from: ["n1"], to: ["n2"], factor: 1, addUs: 40 * MS, forUs: 5 * MS }],
        [162 * MS, { do: "crash", nodes: ["n1"], forUs: 1_000 * MS }],
      ],
    },
  },
  {
    bug: "skip-log-check",
    story: "n5 missed a write, and is elected when it is back, its term being the highest",
    caughtBy: ["raft/leader-completeness", "raft/state-machine-safety"],
    losesWrites: true,
    setup: {
      ...exact,
      options: { electionTimeout: "300ms..330ms", initialLeader: "n1" },
      workload: {
        clients: 2,
        target: "n1",
        script: [
          { at: "200ms", client: "c1", write: ["x", 1] },
          { at: "1.5s", client: "c2", read: "x" },
        ],
      },
      faults: [[100 * MS, { do: "isolate", nodes: ["n5"], forUs: 901 * MS }]],
    },
  },
];

describe("known-bad variants", () => {
  for (const { bug, story, setup, caughtBy, losesWrites } of schedules) {
    it(`${bug}: ${story}`, () => {
      for (const seed of [1, 2, 3]) {
        const bad = runOf({ ...setup, options: { ...setup.options, bug } }, seed);
        const broken = bad.violations.map(({ invariant }) => invariant);
        expect(broken, `seed ${seed}`).toEqual(expect.arrayContaining([...caughtBy]));
        if (losesWrites) expect(checkHistory(bad).verdict, `seed ${seed}`).toBe("invalid");

        const good = runOf(setup, seed);
        expect(good.violations).toEqual([]);
        expect(checkHistory(good).verdict).toBe("valid");
      }
    });
  }
});
