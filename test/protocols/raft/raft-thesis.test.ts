import { describe, expect, it } from "vitest";
import { appendEntries, entries, RaftHarness, read, reply, requestVote, write } from "./raft-harness.ts";

// One test for each claim in Ongaro's thesis that goes beyond the paper. The node under test is n1, node 0 of five.

const none = [0, 0] as const;
const MS = 1_000;

/** Returns a leader of term 1 that has committed its no-op entry and can therefore serve reads. */
function leader(options: ConstructorParameters<typeof RaftHarness>[0] = {}): RaftHarness {
  const node = new RaftHarness(options).lead().acknowledge(1, 1).acknowledge(2, 1);
  node.sent("AppendEntries");
  return node;
}

describe("thesis §3.10 Leadership transfer", () => {
  it("the leader brings the target up to date, then sends TimeoutNow", () => {
    const node = leader()
      .receive(9, write(9, 1, 7))
      .sync();
    expect(node.runCommand("transfer-leadership", 3)).toBeUndefined();
    expect(node.sent("TimeoutNow")).toEqual([]);
    node.acknowledge(3, 2);
    expect(node.sent("TimeoutNow")).toMatchObject([{ to: 3, term: 1 }]);
  });

  it("the default target is the follower with the longest matching log", () => {
    const node = leader().acknowledge(4, 1);
    node
      .receive(9, write(9, 1, 7))
      .sync()
      .acknowledge(4, 2);
    node.runCommand("transfer-leadership");
    expect(node.sent("TimeoutNow")).toMatchObject([{ to: 4 }]);
  });

  it("the leader redirects requests during the transfer and resumes after an election timeout", () => {
    const node = leader();
    node.runCommand("transfer-leadership", 3);
    node.receive(9, write(9, 1, 7));
    expect(node.responses).toMatchObject([{ outcome: "redirect", leader: 3 }]);
    node
      .fire("transfer")
      .receive(9, write(9, 1, 7))
      .sync()
      .acknowledge(1, 2)
      .acknowledge(2, 2);
    expect(node.responses[1]).toMatchObject({ outcome: "ok" });
  });

  it("the target's election bypasses PreVote and leader stickiness", () => {
    const target = new RaftHarness({ preVote: true }).receive(1, appendEntries(1, none)).sync();
    target.receive(1, { kind: "TimeoutNow", term: 1 }).sync();
    expect(target.state).toMatchObject({ role: "candidate", currentTerm: 2 });
    expect(target.sent("RequestVote")[0]).toMatchObject({ isTransfer: true });
    const voter = new RaftHarness({ checkQuorum: true }).receive(1, appendEntries(1, none)).sync();
    voter.receive(2, requestVote(2, none, true)).sync();
    expect(voter.sent("RequestVoteReply")).toMatchObject([{ granted: true, term: 2 }]);
  });

  it("a TimeoutNow with a stale term is ignored", () => {
    const node = new RaftHarness()
      .receive(1, appendEntries(2, none))
      .receive(3, { kind: "TimeoutNow", term: 1 });
    expect(node.state).toMatchObject({ role: "follower", currentTerm: 2 });
  });

  it("rejects a target that is not in the cluster", () => {
    expect(leader().runCommand("transfer-leadership", 99)).toBe(
      "the target is not a follower of this leader",
    );
  });
});

describe("thesis §4.2.3 Disruptive nodes", () => {
  it("with checkQuorum, a node with a live leader neither grants a vote nor adopts the higher term", () => {
    const node = new RaftHarness({ checkQuorum: true }).receive(1, appendEntries(1, none)).sync();
    node.localUs += 149 * MS;
    node.receive(2, requestVote(9, none)).sync();
    expect(node.sent("RequestVoteReply")).toMatchObject([{ granted: false, term: 1 }]);
    node.localUs += 1 * MS;
    node.receive(2, requestVote(9, none)).sync();
    expect(node.sent("RequestVoteReply")).toMatchObject([{ granted: true, term: 9 }]);
  });

  it("without checkQuorum, a node adopts the higher term", () => {
    const node = new RaftHarness().receive(1, appendEntries(1, none)).receive(2, requestVote(9, none));
    expect(node.state.currentTerm).toBe(9);
  });
});

describe("thesis §6.2 Routing requests to the leader", () => {
  it("with checkQuorum, a leader that loses contact with a majority for an election timeout steps down in the same term", () => {
    const node = leader({ checkQuorum: true });
    node.fire("check-quorum");
    expect(node.state.role, "two nodes responded").toBe("leader");
    node.acknowledge(1, 1).fire("check-quorum");
    expect(node.state).toMatchObject({ role: "follower", currentTerm: 1, leaderId: -1 });
  });

  it("without checkQuorum, the leader never checks for a majority", () => {
    expect(leader().timers.has("check-quorum")).toBe(false);
  });
});

describe("thesis §6.3 Linearizable semantics", () => {
  it("a retried request executes once and gets the same response", () => {
    const node = leader()
      .receive(9, write(9, 1, 7))
      .receive(9, write(9, 1, 7))
      .sync();
    node.acknowledge(1, 3).acknowledge(2, 3);
    expect(node.terms()).toHaveLength(3);
    expect(node.responses).toHaveLength(2);
    expect(node.state.machine.sessions.get(9)).toMatchObject({ id: 1, outcome: "ok" });
    node.receive(9, write(9, 1, 7));
    expect(node.terms(), "known already: not appended").toHaveLength(3);
    expect(node.responses).toHaveLength(3);
  });

  it("a retried cas is not compared against its own write", () => {
    const cas = { kind: "Request", session: 9, id: 1, f: "cas", key: "x", value: [null, 1] } as const;
    const node = leader().receive(9, cas).receive(9, cas).sync().acknowledge(1, 3).acknowledge(2, 3);
    expect(node.responses.map(({ outcome }) => outcome)).toEqual(["ok", "ok"]);
    const again = leader()
      .receive(9, cas)
      .receive(9, { ...cas, id: 2 })
      .sync()
      .acknowledge(1, 3)
      .acknowledge(2, 3);
    expect(again.responses.map(({ outcome, error }) => [outcome, error])).toEqual([
      ["ok", undefined],
      ["fail", undefined],
    ]);
  });

  it("a request older than the session's latest is dropped", () => {
    const node = leader()
      .receive(9, write(9, 2, 7))
      .sync()
      .acknowledge(1, 2)
      .acknowledge(2, 2);
    node.receive(9, write(9, 1, 5)).sync();
    expect(node.terms()).toHaveLength(2);
    expect(node.responses).toHaveLength(1);
  });
});

describe("thesis §6.4 Processing read-only queries more efficiently", () => {
  it("a read completes when a majority acknowledges heartbeats sent after it arrived", () => {
    const node = leader().receive(9, read(9, 1));
    const round = roundOf(node);
    node.acknowledge(1, 1, round - 1).acknowledge(2, 1, round - 1);
    expect(node.responses, "answers to earlier heartbeats").toEqual([]);
    node.acknowledge(1, 1, round).acknowledge(1, 1, round);
    expect(node.responses, "one of four").toEqual([]);
    node.acknowledge(2, 1, round);
    expect(node.responses).toEqual([{ to: 9, session: 9, id: 1, outcome: "ok", value: null }]);
    expect(node.terms(), "no entry").toHaveLength(1);
  });

  it("a leader delays reads until it has committed an entry in its term", () => {
    const node = new RaftHarness().lead().receive(9, read(9, 1));
    expect(node.sent("AppendEntries")).toEqual([]);
    node.acknowledge(1, 1, 1).acknowledge(2, 1, 1);
    const round = roundOf(node);
    expect(node.responses).toEqual([]);
    node.acknowledge(1, 1, round).acknowledge(2, 1, round);
    expect(node.responses).toHaveLength(1);
  });

  it("reads that arrive during a heartbeat round are batched into the next round", () => {
    const node = leader().receive(9, read(9, 1));
    const round = roundOf(node);
    node.receive(8, read(8, 1)).receive(7, read(7, 1));
    expect(node.sent("AppendEntries")).toEqual([]);
    node.acknowledge(1, 1, round).acknowledge(2, 1, round);
    expect(node.responses.map(({ to }) => to)).toEqual([9]);
    expect(node.sent("AppendEntries")).toHaveLength(4);
    node.acknowledge(1, 1, round + 1).acknowledge(2, 1, round + 1);
    expect(node.responses.map(({ to }) => to)).toEqual([9, 8, 7]);
  });

  it("the next heartbeat replaces a lost round", () => {
    const node = leader().receive(9, read(9, 1)).fire("heartbeat");
    const rounds = node.sent("AppendEntries").map(({ round }) => round);
    node.acknowledge(1, 1, rounds.at(-1)).acknowledge(2, 1, rounds.at(-1));
    expect(node.responses).toHaveLength(1);
  });

  it("`reads: log` appends reads to the log", () => {
    const node = leader({ reads: "log" }).receive(9, read(9, 1)).sync();
    expect(node.terms()).toHaveLength(2);
    node.acknowledge(1, 2).acknowledge(2, 2);
    expect(node.responses).toMatchObject([{ outcome: "ok", value: null }]);
  });

  it("`reads: local` serves reads from any node's local state", () => {
    const node = new RaftHarness({ reads: "local" })
      .receive(1, appendEntries(1, none))
      .receive(9, read(9, 1));
    expect(node.responses).toMatchObject([{ outcome: "ok", value: null }]);
  });
});

describe("thesis §6.4.1 Using clocks to reduce messaging for read-only queries", () => {
  /** Returns a leader whose last confirmed heartbeat round began at local time 0. */
  function leaseholder(options: ConstructorParameters<typeof RaftHarness>[0] = {}): RaftHarness {
    const node = new RaftHarness({ reads: "lease", ...options }).lead();
    return node.acknowledge(1, 1, 1).acknowledge(2, 1, 1);
  }

  it("reads complete immediately for the minimum election timeout after a confirmed round begins", () => {
    const node = leaseholder();
    node.localUs = 149 * MS;
    expect(node.receive(9, read(9, 1)).responses).toHaveLength(1);
    node.localUs = 150 * MS;
    expect(node.receive(9, read(9, 2)).responses, "falls back to a round").toHaveLength(1);
  });

  it("the clock drift bound shortens the lease", () => {
    const node = leaseholder({ clockDriftBound: 1.5 });
    node.localUs = 101 * MS;
    expect(node.receive(9, read(9, 1)).responses).toEqual([]);
  });

  it("a leader gives up its lease during a leadership transfer", () => {
    const node = leaseholder();
    node.runCommand("transfer-leadership", 3);
    expect(node.receive(9, read(9, 1)).responses).toEqual([]);
  });

  it("a restarted node denies votes, because a lease that it confirmed may still be valid", () => {
    const node = new RaftHarness({ reads: "lease" }).crash().receive(1, requestVote(5, none)).sync();
    expect(node.sent("RequestVoteReply")).toMatchObject([{ granted: false, term: 0 }]);
  });
});

describe("thesis §9.6 Preventing disruptions when a server rejoins the cluster", () => {
  it("a node collects pre-votes before it increments its term", () => {
    const node = new RaftHarness({ preVote: true }).fire("election");
    expect(node.state).toMatchObject({ role: "pre-candidate", currentTerm: 0, votedFor: -1 });
    expect(node.sent("RequestPreVote")).toMatchObject([{ to: 1, term: 1 }, { to: 2 }, { to: 3 }, { to: 4 }]);
    expect(node.syncs).toBe(0);
    const yes = { kind: "RequestPreVoteReply", term: 0, forTerm: 1, granted: true } as const;
    node.receive(1, yes).receive(1, yes);
    expect(node.state.role).toBe("pre-candidate");
    node.receive(2, yes);
    expect(node.state).toMatchObject({ role: "candidate", currentTerm: 1, votedFor: 0 });
  });

  it("a pre-vote is granted if the log is up-to-date and there is no live leader, without changing any state", () => {
    const node = new RaftHarness({ preVote: true }, 5, { term: 1, vote: -1, log: [1] });
    const ask = (term: number, lastLogIndex: number): boolean => {
      node.receive(2, { kind: "RequestPreVote", term, lastLogIndex, lastLogTerm: 1 });
      return node.sent("RequestPreVoteReply")[0]!.granted;
    };
    expect(ask(2, 1)).toBe(true);
    expect(ask(2, 0), "shorter log").toBe(false);
    expect(ask(1, 1), "no later term").toBe(false);
    expect(node.state).toMatchObject({ currentTerm: 1, votedFor: -1 });
    node.receive(1, appendEntries(1, [1, 1]));
    expect(ask(2, 1), "hears a leader").toBe(false);
  });

  it("a pre-candidate adopts a higher term from a reply", () => {
    const node = new RaftHarness({ preVote: true }).fire("election");
    node.receive(1, { kind: "RequestPreVoteReply", term: 6, forTerm: 1, granted: false });
    expect(node.state).toMatchObject({ role: "follower", currentTerm: 6 });
  });
});

describe("thesis §10.2.1 Writing to the leader's disk in parallel; pipelining", () => {
  it("the leader replicates an entry while writing it, and counts itself only once the entry is durable", () => {
    const node = leader().receive(9, write(9, 1, 7));
    expect(node.sent("AppendEntries")).toHaveLength(2);
    node.acknowledge(1, 2).acknowledge(2, 2);
    expect(node.state.commitIndex, "two disks of five").toBe(1);
    node.sync();
    expect(node.state.commitIndex).toBe(2);
  });

  it("a majority of followers can commit an entry before the leader has written it", () => {
    const node = leader()
      .acknowledge(3, 1)
      .acknowledge(4, 1)
      .receive(9, write(9, 1, 7));
    for (const peer of [1, 2, 3]) node.acknowledge(peer, 2);
    expect(node.state.commitIndex).toBe(2);
  });

  it("entries are pipelined, and a lost message is detected when the next one is rejected", () => {
    const node = leader()
      .receive(9, write(9, 1, 7))
      .receive(8, write(8, 1, 8));
    const toOne = node.sent("AppendEntries").filter(({ to }) => to === 1);
    expect(toOne).toMatchObject([{ prevLogIndex: 1 }, { prevLogIndex: 2 }]);
    node.receive(1, reply(1, false, 2, 0, { conflictIndex: 2 }));
    expect(node.sent("AppendEntries")).toMatchObject([
      { to: 1, prevLogIndex: 1, entries: [{ term: 1 }, { term: 1 }] },
    ]);
  });

  it("a follower that is being probed gets one message at a time", () => {
    const node = new RaftHarness().lead();
    node.receive(9, write(9, 1, 7)).receive(8, write(8, 1, 8));
    expect(node.sent("AppendEntries")).toEqual([]);
    node.acknowledge(1, 1);
    expect(node.sent("AppendEntries")).toMatchObject([{ to: 1, prevLogIndex: 1, entries: [{}, {}] }]);
    expect(node.state.log.entries.length).toBe(entries(1, 1, 1).length);
  });
});

/** Returns the round of the first AppendEntries sent since the previous call. */
function roundOf(node: RaftHarness): number {
  return node.sent("AppendEntries")[0]!.round;
}
