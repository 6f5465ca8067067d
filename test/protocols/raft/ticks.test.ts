import { describe, expect, it } from "vitest";
import { raftOptions, raftProblems } from "../../../src/protocols/raft/options.ts";
import { appendEntries, RaftHarness, read, requestVote } from "./raft-harness.ts";

const MS = 1_000;
const none = [0, 0] as const;
const etcd = {
  electionTimeout: "1s..2s",
  heartbeatInterval: "100ms",
  tick: "100ms",
  checkQuorum: true,
} as const;

/** Returns a node that ticks at 50 ms, 150 ms, 250 ms and so on. */
function node(options: ConstructorParameters<typeof RaftHarness>[0] = {}): RaftHarness {
  return new RaftHarness({ ...etcd, ...options });
}

describe("with etcd-style ticks", () => {
  it("an election timeout expires on the kth tick from now, with k between the minimum and the maximum", () => {
    const follower = node();
    const due = (random: number): number => {
      follower.random = random;
      return follower.receive(1, appendEntries(1, none)).timers.get("election")! + follower.localUs;
    };
    follower.localUs = 149 * MS;
    expect(due(0), "10 ticks: 150, 250 … 1050").toBe(1050 * MS);
    expect(due(0.999), "19 ticks, never 20").toBe(1950 * MS);
    follower.localUs = 150 * MS;
    expect(due(0), "a tick that is now was counted before").toBe(1150 * MS);
  });

  it("leader stickiness ends after the minimum timeout in ticks, which can be less than that duration", () => {
    const voter = node().receive(1, appendEntries(1, none)).sync();
    voter.localUs = 949 * MS;
    voter.receive(2, requestVote(2, none)).sync();
    expect(voter.sent("RequestVoteReply"), "9 ticks").toMatchObject([{ granted: false, term: 1 }]);
    voter.localUs = 950 * MS;
    voter.receive(2, requestVote(2, none)).sync();
    expect(voter.sent("RequestVoteReply"), "10 ticks, in less than 1 s").toMatchObject([{ granted: true }]);
  });

  it("a leader aligns heartbeats, quorum checks and transfer timeouts to its ticks", () => {
    const leader = node();
    leader.localUs = 1_420 * MS;
    leader.lead();
    expect(Object.fromEntries(leader.timers)).toEqual({
      heartbeat: 30 * MS,
      "check-quorum": 930 * MS,
    });
    leader.localUs = 1_450 * MS;
    leader.fire("heartbeat").runCommand("transfer-leadership", 1);
    expect(leader.timers.get("heartbeat")).toBe(100 * MS);
    expect(leader.timers.get("transfer")).toBe(1_000 * MS);
  });

  it("a read lease is one tick shorter than the timeout, because a follower's first tick may be immediate", () => {
    const leader = node({ reads: "lease" }).lead().acknowledge(1, 1, 1).acknowledge(2, 1, 1);
    leader.localUs = 899 * MS;
    expect(leader.receive(9, read(9, 1)).responses).toHaveLength(1);
    leader.localUs = 900 * MS;
    expect(leader.receive(9, read(9, 2)).responses, "falls back to a round").toHaveLength(1);
  });

  it("a restarted process has a new tick phase", () => {
    const follower = node();
    expect(follower.state.tickPhaseUs).toBe(50 * MS);
    follower.random = 0.25;
    expect(follower.crash().state.tickPhaseUs).toBe(25 * MS);
  });

  it("a drifting clock does not count a tick twice", () => {
    const leader = node().lead();
    // The timer was due at 50 ms, but rounding makes a drifting clock read slightly less.
    leader.localUs = 50 * MS - 2;
    expect(leader.fire("heartbeat").timers.get("heartbeat")).toBe(100 * MS + 2);
  });
});

it("state and options have no tick fields by default", () => {
  expect(new RaftHarness().state).not.toHaveProperty("tickPhaseUs");
  expect(raftOptions.parse({})).not.toHaveProperty("tickUs");
});

describe("the tick interval", () => {
  const problems = (options: Parameters<typeof raftOptions.parse>[0]): readonly unknown[] =>
    raftProblems(raftOptions.parse({ ...etcd, ...(options as object) }), ["n1", "n2", "n3"]);

  it("must divide the heartbeat interval and both election timeout bounds", () => {
    expect(problems({})).toEqual([]);
    expect(problems({ tick: "50ms" })).toEqual([]);
    expect(problems({ heartbeatInterval: "150ms" })).toEqual([
      {
        option: "tick",
        problem: "the heartbeat interval of 150ms must be a multiple of `tick`",
        found: "100ms",
        accepted: ["50ms, or a divisor of it"],
      },
    ]);
    expect(problems({ electionTimeout: "1s..1250ms" })).toMatchObject([
      { problem: "an election timeout of 1250ms must be a multiple of `tick`", accepted: [/^50ms/] },
    ]);
  });

  it("must be positive and no longer than the intervals that it divides", () => {
    expect(problems({ tick: "3s" })).toHaveLength(1);
    expect(raftOptions.safeParse({ tick: "0s" }).success).toBe(false);
  });
});
