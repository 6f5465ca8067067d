import { describe, expect, it } from "vitest";
import { appendEntries, entries, RaftHarness, read, reply, requestVote, write } from "./raft-harness.ts";

// One test for each claim in Ongaro & Ousterhout 2014. The node under test is n1, node 0 of five.

const none = [0, 0] as const;

describe("§5.1 Raft basics", () => {
  it("a node that sees a higher term adopts it and becomes a follower", () => {
    const node = new RaftHarness().lead().receive(1, reply(7, false, 0, 0));
    expect(node.state).toMatchObject({ role: "follower", currentTerm: 7, votedFor: -1 });
    expect(node.timers.has("election")).toBe(true);
    expect(node.timers.has("heartbeat")).toBe(false);
  });

  it("a request with a stale term is rejected, and the reply carries the current term", () => {
    const node = new RaftHarness({}, 5, { term: 4, vote: -1, log: [] }).receive(1, appendEntries(3, none));
    expect(node.sent("AppendEntriesReply")).toMatchObject([{ to: 1, term: 4, success: false }]);
    node.receive(2, requestVote(3, [9, 3]));
    expect(node.sent("RequestVoteReply")).toMatchObject([{ to: 2, term: 4, granted: false }]);
  });

  it("a reply with a stale term is ignored", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1] }).lead();
    node.receive(1, reply(1, true, 2, 2)).receive(2, reply(1, true, 2, 2));
    expect(node.state.commitIndex).toBe(0);
  });
});

describe("§5.2 Leader election", () => {
  it("a follower that times out increments its term, votes for itself and requests votes from all peers", () => {
    const node = new RaftHarness({}, 5, { term: 3, vote: 2, log: [1, 3] }).fire("election").sync();
    expect(node.state).toMatchObject({ role: "candidate", currentTerm: 4, votedFor: 0 });
    const requests = node.sent("RequestVote");
    expect(requests.map(({ to }) => to)).toEqual([1, 2, 3, 4]);
    expect(requests[0]).toMatchObject({ term: 4, lastLogIndex: 2, lastLogTerm: 3 });
  });

  it("a candidate with a majority of votes becomes leader and sends heartbeats immediately", () => {
    const node = new RaftHarness().fire("election").sync();
    node.receive(1, { kind: "RequestVoteReply", term: 1, granted: true });
    expect(node.state.role).toBe("candidate");
    node.receive(1, { kind: "RequestVoteReply", term: 1, granted: true });
    expect(node.state.role, "one node's vote counts once").toBe("candidate");
    node.receive(2, { kind: "RequestVoteReply", term: 1, granted: true });
    expect(node.state.role).toBe("leader");
    expect(node.sent("AppendEntries").map(({ to }) => to)).toEqual([1, 2, 3, 4]);
  });

  it("a node votes for at most one candidate per term, first come, first served", () => {
    const node = new RaftHarness().receive(1, requestVote(1, none)).receive(2, requestVote(1, none));
    node.receive(1, requestVote(1, none)).sync();
    expect(node.sent("RequestVoteReply").map(({ to, granted }) => [to, granted])).toEqual([
      [1, true],
      [2, false],
      [1, true],
    ]);
  });

  it("a candidate becomes a follower on AppendEntries from the leader of its term", () => {
    const node = new RaftHarness().fire("election").sync().receive(3, appendEntries(1, none));
    expect(node.state).toMatchObject({ role: "follower", leaderId: 3, currentTerm: 1, votedFor: 0 });
  });

  it("a candidate does not step down for a leader with a stale term", () => {
    const node = new RaftHarness({}, 5, { term: 3, vote: -1, log: [] }).fire("election").sync();
    node.receive(3, appendEntries(3, none));
    expect(node.state).toMatchObject({ role: "candidate", currentTerm: 4 });
  });

  it("the election timeout is randomized again for each election", () => {
    const node = new RaftHarness({ electionTimeout: "150ms..300ms" });
    node.random = 0;
    node.fire("election");
    expect(node.timers.get("election")).toBe(150_000);
    node.random = 0.999;
    node.fire("election");
    expect(node.timers.get("election")).toBeCloseTo(299_850, -1);
  });

  it("the election timer resets on AppendEntries and on granting a vote, but not on denying one", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1, 1] });
    node.timers.clear();
    node.receive(1, requestVote(2, [1, 1]));
    expect(node.timers.has("election"), "refused").toBe(false);
    node.receive(2, requestVote(2, [2, 1]));
    expect(node.timers.has("election"), "granted").toBe(true);
    node.timers.clear();
    node.receive(2, appendEntries(2, [2, 1]));
    expect(node.timers.has("election"), "heard").toBe(true);
  });
});

describe("§5.3 Log replication", () => {
  it("a request is appended, sent to all followers and committed once a majority has it", () => {
    const node = new RaftHarness().lead();
    for (const peer of [1, 2, 3, 4]) node.acknowledge(peer, 1);
    node.sent("AppendEntries");
    node.receive(9, write(9, 1, 7)).sync();
    expect(node.sent("AppendEntries")).toMatchObject(
      [1, 2, 3, 4].map((to) => ({ to, prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 1 }] })),
    );
    node.acknowledge(3, 2);
    expect(node.responses).toEqual([]);
    node.acknowledge(4, 2);
    expect(node.state).toMatchObject({ commitIndex: 2, lastApplied: 2 });
    expect(node.responses).toEqual([{ to: 9, session: 9, id: 1, outcome: "ok", value: 7 }]);
  });

  it("a follower rejects entries that fail the consistency check", () => {
    const node = new RaftHarness({}, 5, { term: 2, vote: -1, log: [1, 1, 2] });
    node.receive(1, appendEntries(3, [3, 1], entries(3))).sync();
    node.receive(1, appendEntries(3, [5, 3], entries(3))).sync();
    expect(node.sent("AppendEntriesReply")).toMatchObject([
      { success: false, conflictTerm: 2, conflictIndex: 3 },
      { success: false, conflictTerm: 0, conflictIndex: 4 },
    ]);
    expect(node.terms()).toEqual([1, 1, 2]);
  });

  it("a follower deletes a conflicting entry and all that follow it, but keeps matching entries", () => {
    const node = new RaftHarness({}, 5, { term: 2, vote: -1, log: [1, 2, 2, 2] });
    node.receive(1, appendEntries(3, [1, 1], entries(2, 3))).sync();
    expect(node.terms()).toEqual([1, 2, 3]);
    node.receive(1, appendEntries(3, [0, 0], entries(1, 2))).sync();
    expect(node.terms(), "an old message deletes nothing").toEqual([1, 2, 3]);
  });

  it("a follower advances its commit index to the leader's, up to the last entry known to match", () => {
    const node = new RaftHarness({}, 5, { term: 2, vote: -1, log: [1, 1, 2, 2] });
    node.receive(1, appendEntries(3, [2, 1], [], { leaderCommit: 4 })).sync();
    expect(node.state.commitIndex).toBe(2);
  });

  it("the leader backs up one term per rejection until the logs match", () => {
    // Figure 7 (f): the follower has entries of terms 2 and 3 that the leader of term 8 never saw.
    const leader = new RaftHarness({}, 5, { term: 7, vote: -1, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] }).lead();
    const follower = new RaftHarness({}, 5, { term: 7, vote: -1, log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3] });
    leader.fire("heartbeat");
    let trips = 0;
    for (let message = next(leader, 1); message !== undefined; message = next(leader, 1)) {
      trips++;
      follower.receive(0, message).sync();
      for (const answer of follower.sent("AppendEntriesReply")) leader.receive(1, answer);
    }
    expect(follower.terms()).toEqual(leader.terms());
    expect(trips, "one for each term of its own, and one that succeeds").toBe(3);
  });

  it("a leader never moves nextIndex back past matchIndex", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1, 1, 1] }).lead().acknowledge(1, 4);
    node
      .receive(1, reply(2, false, 4, 0, { conflictIndex: 1 }))
      .receive(1, reply(2, false, 2, 0, { conflictIndex: 1 }));
    expect(node.state.progress[1]).toMatchObject({ matchIndex: 4, nextIndex: 5 });
  });

  it("a message carries at most maxBatch entries, and the next batch follows its acknowledgment", () => {
    const node = new RaftHarness({ maxBatch: 2 }, 3, { term: 1, vote: -1, log: [1, 1, 1, 1, 1] }).lead();
    node.receive(1, reply(2, false, 5, 0, { conflictIndex: 1 }));
    expect(node.sent("AppendEntries")).toMatchObject([{ prevLogIndex: 0, entries: entries(1, 1) }]);
    node.acknowledge(1, 2);
    expect(node.sent("AppendEntries")).toMatchObject([{ prevLogIndex: 2, entries: entries(1, 1) }]);
  });
});

describe("§5.4 Safety", () => {
  it("§5.4.1: no vote for a candidate whose log is less up-to-date", () => {
    const disk = { term: 3, vote: -1, log: [1, 2, 2] };
    const answer = (last: readonly [number, number]): boolean =>
      new RaftHarness({}, 5, disk).receive(1, requestVote(4, last)).sync().sent("RequestVoteReply")[0]!
        .granted;
    expect(answer([9, 1]), "longer, but an earlier term").toBe(false);
    expect(answer([2, 2]), "same term, shorter").toBe(false);
    expect(answer([3, 2]), "equal").toBe(true);
    expect(answer([1, 3]), "later term, shorter").toBe(true);
  });

  it("§5.4.2: an entry from an earlier term is committed only through a later entry of the current term", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1, 1] }).lead();
    node.acknowledge(1, 2).acknowledge(2, 2);
    expect(node.state.commitIndex).toBe(0);
    node.acknowledge(1, 3).acknowledge(2, 3);
    expect(node.state.commitIndex).toBe(3);
  });
});

describe("§5.5, §5.6 Crashes and persistent state (Figure 2)", () => {
  it("a vote is sent only after the term and vote are durable", () => {
    const node = new RaftHarness().receive(1, requestVote(1, none));
    expect(node.sent("RequestVoteReply")).toEqual([]);
    node.sync();
    expect(node.sent("RequestVoteReply")).toMatchObject([{ to: 1, granted: true }]);
    expect(node.crash().state).toMatchObject({ currentTerm: 1, votedFor: 1 });
  });

  it("a vote lost in a crash before its fsync is never sent", () => {
    const node = new RaftHarness().receive(1, requestVote(1, none)).crash();
    expect(node.sent("RequestVoteReply")).toEqual([]);
    node.receive(2, requestVote(1, none)).sync();
    expect(node.sent("RequestVoteReply")).toMatchObject([{ to: 2, granted: true }]);
  });

  it("a candidate requests votes only after its own vote is durable", () => {
    const node = new RaftHarness().fire("election");
    expect(node.sent("RequestVote")).toEqual([]);
    expect(node.sync().sent("RequestVote")).toHaveLength(4);
  });

  it("a follower acknowledges entries only after they are durable", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [] });
    node.receive(1, appendEntries(1, none, entries(1)));
    expect(node.sent("AppendEntriesReply")).toEqual([]);
    node.receive(1, appendEntries(1, [1, 1]));
    expect(node.sent("AppendEntriesReply"), "a heartbeat meanwhile").toMatchObject([
      { success: true, matchIndex: 0 },
    ]);
    node.sync();
    expect(node.sent("AppendEntriesReply")).toMatchObject([{ success: true, matchIndex: 1 }]);
  });

  it("entries written during an fsync are acknowledged after the next fsync", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [] });
    node.receive(1, appendEntries(1, none, entries(1))).receive(1, appendEntries(1, [1, 1], entries(1)));
    expect(node.syncs).toBe(1);
    expect(node.sync(1).sent("AppendEntriesReply")).toMatchObject([{ matchIndex: 1 }]);
    expect(node.sync(1).sent("AppendEntriesReply")).toMatchObject([{ matchIndex: 2 }]);
  });

  it("a snapshot that replaces a longer log is acknowledged only after its fsync", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1, 1, 1, 1] });
    const { configurations, machine } = node.state;
    const snapshot = { index: 2, term: 2, configuration: configurations[0]!, machine };
    node.receive(1, { kind: "InstallSnapshot", term: 2, snapshot, round: 0 });
    expect(node.state.storage.durableIndex).toBe(0);
    expect(node.sync().state.storage.durableIndex).toBe(2);
  });

  it("an acknowledgment is not sent if a later term has truncated the entry", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [] });
    node.receive(1, appendEntries(1, none, entries(1, 1))).receive(2, appendEntries(2, none, entries(2)));
    expect(node.state.storage.durableIndex).toBe(0);
    node.sync(1);
    expect(node.sent("AppendEntriesReply")).toEqual([]);
    expect(node.state.storage.durableIndex, "the sync was of entries that were cut since").toBe(0);
    node.sync(1);
    expect(node.sent("AppendEntriesReply")).toMatchObject([{ to: 2, term: 2, matchIndex: 1 }]);
    expect(node.crash().terms()).toEqual([2]);
  });

  it("a heartbeat causes no fsync", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1] });
    node.receive(1, appendEntries(1, [1, 1])).receive(1, appendEntries(1, [1, 1]));
    expect(node.sent("AppendEntriesReply")).toMatchObject([{ matchIndex: 1 }, { matchIndex: 1 }]);
    expect(node.syncs).toBe(0);
  });

  it("a restarted node is a follower with its durable state and no applied entries", () => {
    const node = new RaftHarness()
      .lead()
      .receive(9, write(9, 1, 7))
      .crash();
    expect(node.state).toMatchObject({
      role: "follower",
      currentTerm: 1,
      votedFor: 0,
      commitIndex: 0,
      lastApplied: 0,
    });
    expect(node.terms(), "the write was not synced").toEqual([1]);
  });

  it("§5.5: a duplicate message has no effect", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [] });
    const message = appendEntries(1, none, entries(1, 1));
    node.receive(1, message).sync().receive(1, message).sync();
    expect(node.terms()).toEqual([1, 1]);
    expect(node.syncs).toBe(1);
  });
});

describe("§8 Client interaction", () => {
  it("a new leader immediately appends a no-op entry", () => {
    const node = new RaftHarness({}, 5, { term: 1, vote: -1, log: [1] }).fire("election").sync();
    for (const voter of [1, 2]) node.receive(voter, { kind: "RequestVoteReply", term: 2, granted: true });
    expect(node.terms()).toEqual([1, 2]);
    expect(node.sent("AppendEntries")[0]).toMatchObject({ prevLogIndex: 1, entries: entries(2) });
  });

  it("a follower redirects clients, with a leader hint if it has one", () => {
    const node = new RaftHarness()
      .receive(9, write(9, 1, 7))
      .receive(3, appendEntries(1, none))
      .receive(9, write(9, 1, 7));
    expect(node.responses).toEqual([
      { to: 9, session: 9, id: 1, outcome: "redirect" },
      { to: 9, session: 9, id: 1, outcome: "redirect", leader: 3 },
    ]);
  });

  it("a deposed leader redirects pending reads and does not respond to pending writes", () => {
    const node = new RaftHarness()
      .lead()
      .receive(9, write(9, 1, 7))
      .receive(8, read(8, 1));
    node.receive(2, appendEntries(2, none));
    expect(node.responses).toEqual([{ to: 8, session: 8, id: 1, outcome: "redirect", leader: 2 }]);
  });

  it("an unknown operation fails immediately with a definite error", () => {
    const node = new RaftHarness().receive(9, {
      kind: "Request",
      session: 9,
      id: 1,
      f: "enqueue",
      key: "x",
      value: 1,
    });
    expect(node.responses).toEqual([
      { to: 9, session: 9, id: 1, outcome: "fail", error: "unknown-operation" },
    ]);
  });
});

/** Returns the next AppendEntries sent to the node `to`. */
function next(node: RaftHarness, to: number): ReturnType<typeof appendEntries> | undefined {
  return node.sent("AppendEntries").find((message) => message.to === to);
}
