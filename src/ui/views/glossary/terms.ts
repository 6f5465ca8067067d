/** A glossary entry, written for users who are new to the term. */
export interface Term {
  /** The display name, followed by aliases that are also matched in text. Lowercase except for proper names. */
  readonly names: readonly [string, ...string[]];
  /** Definition of at most two sentences. */
  readonly says: string;
  /** Scenario that demonstrates the term. */
  readonly lesson: string;
}

export const terms: readonly Term[] = [
  {
    names: ["replica"],
    says: "One of several servers that hold a copy of the same data.",
    lesson: "replication/synchronous-replication",
  },
  {
    names: ["primary"],
    says: "The replica that takes all writes and sends them to the others, its backups.",
    lesson: "replication/synchronous-replication",
  },
  {
    names: ["failover"],
    says: "Another server takes the place of one that has failed. It needs a decision that the server is gone, which can be wrong.",
    lesson: "replication/async-failover",
  },
  {
    names: ["split brain"],
    says: "Two servers both believe that they lead, and both take writes. The two histories cannot both be kept.",
    lesson: "replication/split-brain",
  },
  {
    names: ["fencing"],
    says: "A replaced leader is locked out: the others ignore everything that it still sends. It need not know that it was replaced.",
    lesson: "replication/fencing",
  },
  {
    names: ["quorum"],
    says: "As many nodes as must take part before something counts. Two quorums that share a node cannot miss each other's work.",
    lesson: "replication/quorum-overlap",
  },
  {
    names: ["majority"],
    says: "More than half of all nodes, those that are down included. Any two majorities share a node.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["sloppy quorum"],
    says: "Where too few owners of a key are up, other nodes take the write for them and hand it over later. It no longer overlaps with every read.",
    lesson: "replication/sloppy-quorum",
  },
  {
    names: ["hinted handoff"],
    says: "A node keeps a write for another one that is away, and hands it over when that one is back.",
    lesson: "replication/sloppy-quorum",
  },
  {
    names: ["tombstone", "tombstones"],
    says: "What a deletion leaves behind: a marker with a timestamp. It wins over older values that other replicas still have.",
    lesson: "replication/tombstone-resurrection",
  },
  {
    names: ["term", "terms"],
    says: "In Raft, the time from one election to the next, by number. A message of an older term is refused.",
    lesson: "consensus/first-election",
  },
  {
    names: ["epoch", "epochs"],
    says: "A number that rises with every change of the leader. What carries an older one is refused.",
    lesson: "replication/fencing",
  },
  {
    names: ["ballot", "ballots"],
    says: "In Paxos, the number of a proposer's attempt. Acceptors promise to ignore lower ones.",
    lesson: "consensus/dueling-proposers",
  },
  {
    names: ["election", "elections"],
    says: "Nodes choose a leader by vote. Each node has one vote a term, and a majority is needed.",
    lesson: "consensus/first-election",
  },
  {
    names: ["split vote"],
    says: "Several candidates share the votes, and none has a majority. After random waits they try again.",
    lesson: "consensus/split-vote",
  },
  {
    names: ["heartbeat", "heartbeats"],
    says: "A message that says no more than: I am still here. A leader whose heartbeats stay away is replaced.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["PreVote"],
    says: "A candidate first asks whether it would be elected, without a new term. So a node that was cut off does not depose a working leader.",
    lesson: "consensus/flapping-link-with-prevote",
  },
  {
    names: ["CheckQuorum"],
    says: "A leader that no longer hears from a majority steps down by itself.",
    lesson: "consensus/flapping-link-with-prevote",
  },
  {
    names: ["lease", "leases"],
    says: "A right that ends by itself after some time. Whoever holds one may act alone, as far as all clocks run equally fast.",
    lesson: "consensus/lease-read",
  },
  {
    names: ["partition", "network partition"],
    says: "Links of the network are cut, and nodes on the two sides, all of them alive, do not hear each other.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["stream partition"],
    says: "An ordered part of a stream's log. One consumer of each group reads it.",
    lesson: "messages/consumer-lag",
  },
  {
    names: ["linearizable", "linearizability"],
    says: "Every operation takes effect at one moment between its call and its answer, as if there were one copy. So a read never misses a write that was acknowledged before.",
    lesson: "consistency/cp-partition",
  },
  {
    names: ["sequential consistency", "sequentially consistent", "sequential"],
    says: "There is one order of all operations, in which each client's own come in its order. It may lag behind real time, so a read can be old.",
    lesson: "consistency/follower-reads",
  },
  {
    names: ["causal consistency", "causally consistent", "causal", "causality"],
    says: "Nobody sees an effect without its cause, such as a reply without its question. What does not depend on each other may be seen in different orders.",
    lesson: "consistency/causal-order",
  },
  {
    names: ["eventual consistency", "eventually consistent", "converge"],
    says: "When no more writes come and all messages have arrived, all replicas hold the same. It promises nothing about what a read returns before.",
    lesson: "consistency/ap-partition",
  },
  {
    names: ["PRAM"],
    says: "All clients see the writes of any one client in the order in which it made them. Writes of different clients may be seen in any order.",
    lesson: "consistency/causality-violation",
  },
  {
    names: ["read your writes", "read-your-writes"],
    says: "A client finds what it has written itself.",
    lesson: "consistency/read-your-writes",
  },
  {
    names: ["monotonic reads", "monotonic-reads"],
    says: "A client that has seen a value never reads an older one later.",
    lesson: "consistency/monotonic-reads",
  },
  {
    names: ["serializable", "serializability"],
    says: "The outcome is one that the transactions could have had one after the other, in some order.",
    lesson: "transactions/write-skew-serializable",
  },
  {
    names: ["snapshot isolation"],
    says: "A transaction reads the data as they were when it began. It is aborted if somebody else has written meanwhile what it wants to write.",
    lesson: "transactions/write-skew",
  },
  {
    names: ["write skew"],
    says: "Two transactions read the same data and write to different places. Each would be right alone; together they break a rule.",
    lesson: "transactions/write-skew",
  },
  {
    names: ["lost update"],
    says: "Two clients read a value, and both write a new one. The second write replaces the first without knowing of it.",
    lesson: "transactions/lost-update",
  },
  {
    names: ["commit wait"],
    says: "A commit is acknowledged only when its timestamp has certainly passed. No later transaction can then get an earlier timestamp.",
    lesson: "transactions/commit-wait",
  },
  {
    names: ["Lamport clock", "Lamport timestamp"],
    says: "A counter that each event raises, and each message carries. A cause always has a smaller number than its effect.",
    lesson: "clocks/lamport-and-vector",
  },
  {
    names: ["vector clock", "vector clocks"],
    says: "One counter for each node. It tells whether an event came before another one, or neither knew of the other.",
    lesson: "clocks/lamport-and-vector",
  },
  {
    names: ["hybrid logical clock"],
    says: "A timestamp that stays close to the time of day and still puts causes before effects.",
    lesson: "clocks/hybrid-logical-clock",
  },
  {
    names: ["last write wins", "last-write-wins"],
    says: "Of two concurrent writes the one with the later timestamp is kept, and the other one is lost. Wrong clocks decide wrongly.",
    lesson: "consistency/lww-clock-skew",
  },
  {
    names: ["CRDT", "conflict-free"],
    says: "A type of data whose replicas can always be merged, in any order, with the same result.",
    lesson: "consistency/or-set",
  },
  {
    names: ["retry storm"],
    says: "Clients repeat requests that were not answered in time. The repetitions are so much load that no request is answered in time.",
    lesson: "overload/retry-storm",
  },
  {
    names: ["metastable"],
    says: "A system that stays broken after the cause is gone, because its own reaction keeps it there.",
    lesson: "overload/retry-storm",
  },
  {
    names: ["backoff"],
    says: "A client waits before it tries again, longer each time.",
    lesson: "overload/thundering-herd",
  },
  {
    names: ["jitter"],
    says: "A random part of a waiting time, so that clients do not all come back in the same instant.",
    lesson: "overload/thundering-herd",
  },
  {
    names: ["circuit breaker", "breaker"],
    says: "A caller stops calling a service that fails too often. After a while it lets a few requests through to see whether it works again.",
    lesson: "overload/circuit-breaker-false-trip",
  },
  {
    names: ["retry budget"],
    says: "Retries may be a fixed share of all requests, and no more. It limits the load when everything fails.",
    lesson: "overload/retry-storm-mitigations",
  },
  {
    names: ["goodput"],
    says: "Responses per second that a client still waited for. The throughput metric counts only these.",
    lesson: "overload/load-shedding",
  },
  {
    names: ["rebalance", "rebalances"],
    says: "A consumer has come or gone, and the partitions of a stream are shared anew. Meanwhile they stand still.",
    lesson: "messages/consumer-lag",
  },
  {
    names: ["write-ahead log"],
    says: "A server writes a command to its disk before it answers. After a crash it reads the log and has everything that it had acknowledged.",
    lesson: "replication/single-point-of-failure",
  },
  {
    names: ["sync", "syncs"],
    says: "Data are moved from the memory to the disk for good. What was not synced may be gone after a crash.",
    lesson: "consensus/unsynced-entries",
  },
  {
    names: ["raft/election-safety"],
    says: "At most one leader is elected in a term.",
    lesson: "consensus/split-vote",
  },
  {
    names: ["raft/log-matching"],
    says: "If two logs have an entry with the same index and term, they are identical up to that entry.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["raft/leader-append-only"],
    says: "A leader only appends to its log. It never overwrites or deletes an entry.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["raft/leader-completeness"],
    says: "An entry that was committed is in the log of every later leader.",
    lesson: "consensus/unsynced-entries",
  },
  {
    names: ["raft/state-machine-safety"],
    says: "Two nodes never execute different commands at the same place in the log.",
    lesson: "consensus/random-nemesis",
  },
];
