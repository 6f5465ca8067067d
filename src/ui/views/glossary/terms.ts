/** A glossary entry, written for users who are new to the term. */
export interface Term {
  /** The display name, followed by aliases that are also matched in text. Lowercase except for proper names. */
  readonly names: readonly [string, ...string[]];
  /** Definition of at most two sentences. */
  readonly description: string;
  /** Scenario that demonstrates the term. */
  readonly lesson: string;
}

export const terms: readonly Term[] = [
  {
    names: ["replica"],
    description:
      "One of several servers that run the same service. In a data store, each has a copy of the same data.",
    lesson: "replication/synchronous-replication",
  },
  {
    names: ["primary"],
    description:
      "The server in charge, which a standby or backup replaces if it fails. In a data store, it accepts all writes and replicates them to the backups.",
    lesson: "replication/synchronous-replication",
  },
  {
    names: ["Raft"],
    description:
      "A consensus protocol. The replicas elect a leader, which commits a write once a majority has stored it.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["stale read"],
    description: "A read that misses a write that was acknowledged before the read began.",
    lesson: "consistency/follower-reads",
  },
  {
    names: ["failover"],
    description:
      "Promoting another server to replace one that has failed. It relies on failure detection, which can be wrong.",
    lesson: "replication/async-failover",
  },
  {
    names: ["split brain"],
    description:
      "Two servers both act as leader and accept writes. Their data diverges, so writes must later be merged or discarded.",
    lesson: "replication/split-brain",
  },
  {
    names: ["fencing"],
    description:
      "Preventing a deposed leader from doing harm by rejecting its messages. It works even if the old leader does not know that it was replaced.",
    lesson: "replication/fencing",
  },
  {
    names: ["quorum"],
    description:
      "A set of nodes that is large enough to complete an operation. If two quorums intersect, at least one node sees both operations.",
    lesson: "replication/quorum-overlap",
  },
  {
    names: ["majority"],
    description: "More than half of all nodes, counting those that are down. Any two majorities intersect.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["sloppy quorum"],
    description:
      "A quorum in which fallback nodes accept writes when too few of a key's replicas are reachable. Read and write quorums then may not intersect.",
    lesson: "replication/sloppy-quorum",
  },
  {
    names: ["hinted handoff"],
    description:
      "A node stores a write on behalf of an unreachable replica and delivers it when that replica recovers.",
    lesson: "replication/sloppy-quorum",
  },
  {
    names: ["tombstone", "tombstones"],
    description:
      "A timestamped marker that records a deletion. It supersedes older values that other replicas still store.",
    lesson: "replication/tombstone-resurrection",
  },
  {
    names: ["term", "terms"],
    description:
      "In Raft, a numbered period that begins with an election and has at most one leader. Messages from an older term are rejected.",
    lesson: "consensus/first-election",
  },
  {
    names: ["epoch", "epochs"],
    description: "A number that increases with every leader change. Fencing uses it to reject old leaders.",
    lesson: "replication/fencing",
  },
  {
    names: ["ballot", "ballots"],
    description: "In Paxos, the number of a proposer's attempt. Acceptors promise to ignore lower ones.",
    lesson: "consensus/dueling-proposers",
  },
  {
    names: ["election", "elections"],
    description:
      "The process by which nodes choose a leader. In Raft, each node votes at most once per term, and the winner needs a majority.",
    lesson: "consensus/first-election",
  },
  {
    names: ["split vote"],
    description:
      "An election in which no candidate wins a majority. The candidates retry after randomized timeouts.",
    lesson: "consensus/split-vote",
  },
  {
    names: ["heartbeat", "heartbeats"],
    description:
      "A periodic message that shows that its sender is alive. A leader whose heartbeats stop is replaced.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["PreVote"],
    description:
      "A Raft extension in which a candidate checks that it could win before incrementing its term. It keeps a rejoining node from deposing a healthy leader.",
    lesson: "consensus/flapping-link-with-prevote",
  },
  {
    names: ["CheckQuorum"],
    description: "A leader that no longer hears from a majority steps down by itself.",
    lesson: "consensus/flapping-link-with-prevote",
  },
  {
    names: ["lease", "leases"],
    description:
      "A temporary permission: a leader with a lease may act without coordination until it expires, provided that clock drift is bounded. A cache's lease lets one request store a value, unless a write revokes the lease first.",
    lesson: "consensus/lease-read",
  },
  {
    names: ["partition", "network partition"],
    description:
      "A network failure in which groups of nodes keep running but cannot communicate with each other. In a stream, a partition is instead one of the ordered logs that hold its messages.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["stream partition"],
    description: "An ordered part of a stream's log. One consumer of each group reads it.",
    lesson: "messages/consumer-lag",
  },
  {
    names: ["linearizable", "linearizability"],
    description:
      "Every operation appears to take effect atomically between its invocation and its response, as if there were one copy of the data. A read therefore reflects every write acknowledged before it began.",
    lesson: "consistency/cp-partition",
  },
  {
    names: ["sequential consistency", "sequentially consistent"],
    description:
      "All operations appear to execute in one total order that preserves each client's order. That order need not match real time, so reads can be stale.",
    lesson: "consistency/follower-reads",
  },
  {
    names: ["causal consistency", "causally consistent", "causal", "causality"],
    description:
      "No client observes an effect before its cause, such as a reply before its question. Concurrent operations may be observed in different orders.",
    lesson: "consistency/causal-order",
  },
  {
    names: ["eventual consistency", "eventually consistent", "converge"],
    description:
      "Once writes stop and all messages are delivered, all replicas converge to the same state. It does not constrain what reads return until then.",
    lesson: "consistency/ap-partition",
  },
  {
    names: ["PRAM"],
    description:
      "All clients see the writes of any one client in the order in which it made them. Writes of different clients may be seen in any order.",
    lesson: "consistency/causality-violation",
  },
  {
    names: ["read your writes", "read-your-writes"],
    description:
      "A session guarantee: a client's reads reflect its own earlier writes. It may still read another client's write that is older in real time.",
    lesson: "consistency/read-your-writes",
  },
  {
    names: ["monotonic reads", "monotonic-reads"],
    description:
      "A client that has seen a value never reads an older one later. Older means the initial value or an earlier write by the same writer; unlike in linearizability, real time is ignored.",
    lesson: "consistency/monotonic-reads",
  },
  {
    names: ["serializable", "serializability", "strictly serializable"],
    description:
      "The transactions have the same results as if they had run one at a time, in some order. They are strictly serializable if that order also respects real time.",
    lesson: "transactions/write-skew-serializable",
  },
  {
    names: ["snapshot isolation"],
    description:
      "Each transaction reads from a snapshot taken when it began. It aborts if a concurrent transaction has committed a write to a key that it also writes.",
    lesson: "transactions/write-skew",
  },
  {
    names: ["write skew"],
    description:
      "An anomaly in which two concurrent transactions write different keys, and each changes what the other has read. Each is correct alone, but together they violate an invariant.",
    lesson: "transactions/write-skew",
  },
  {
    names: ["lost update"],
    description:
      "An anomaly in which two clients read a value and both write a new one. The second write overwrites the first without having observed it.",
    lesson: "transactions/lost-update",
  },
  {
    names: ["commit wait"],
    description:
      "A commit is acknowledged only when its timestamp has certainly passed. No later transaction can then get an earlier timestamp.",
    lesson: "transactions/commit-wait",
  },
  {
    names: ["Lamport clock", "Lamport timestamp"],
    description:
      "A logical clock: a counter that increases with each event and is carried by each message. A cause always has a smaller timestamp than its effect.",
    lesson: "clocks/lamport-and-vector",
  },
  {
    names: ["vector clock", "vector clocks"],
    description:
      "A logical clock with one counter per node. It determines whether one event happened before another or the two are concurrent.",
    lesson: "clocks/lamport-and-vector",
  },
  {
    names: ["hybrid logical clock"],
    description:
      "A clock whose timestamps stay close to physical time and still order causes before effects.",
    lesson: "clocks/hybrid-logical-clock",
  },
  {
    names: ["last write wins", "last-write-wins"],
    description:
      "Conflict resolution that keeps the write with the later timestamp and discards the other. Clock skew can make the older write win.",
    lesson: "consistency/lww-clock-skew",
  },
  {
    names: ["CRDT", "conflict-free"],
    description:
      "Conflict-free replicated data type: a data type whose replicas can be merged in any order with the same result.",
    lesson: "consistency/or-set",
  },
  {
    names: ["retry storm"],
    description:
      "A feedback loop in which clients retry requests that timed out, and the added load causes more timeouts.",
    lesson: "overload/retry-storm",
  },
  {
    names: ["metastable failure", "metastable"],
    description:
      "A failure that persists after its trigger is gone, because a feedback loop such as retries sustains it.",
    lesson: "overload/retry-storm",
  },
  {
    names: ["backoff"],
    description: "A delay before a retry, usually increasing with each attempt.",
    lesson: "overload/thundering-herd",
  },
  {
    names: ["jitter"],
    description: "Random variation in a delay, so that retries or expirations do not all coincide.",
    lesson: "overload/thundering-herd",
  },
  {
    names: ["circuit breaker", "breaker"],
    description:
      "A client-side mechanism that stops calling a service that fails too often. After a delay, it allows a few trial requests to test for recovery.",
    lesson: "overload/circuit-breaker-false-trip",
  },
  {
    names: ["retry budget"],
    description:
      "A limit on retries, typically as a fraction of all requests. It bounds the extra load when most requests fail.",
    lesson: "overload/retry-storm-mitigations",
  },
  {
    names: ["throughput"],
    description:
      "The rate at which requests complete, whether they succeed or fail. The rate of timely successes alone is the goodput.",
    lesson: "overload/load-shedding",
  },
  {
    names: ["hit ratio"],
    description:
      "The fraction of reads that a cache serves without fetching the value from the system behind it.",
    lesson: "caches/scan-resistance",
  },
  {
    names: ["single flight", "request coalescing"],
    description:
      "Letting concurrent cache misses for one key share a single fetch, instead of each starting its own.",
    lesson: "caches/stampede",
  },
  {
    names: ["offered load"],
    description: "The rate at which requests are sent to a system, including retries.",
    lesson: "overload/retry-storm",
  },
  {
    names: ["utilization"],
    description:
      "The fraction of its capacity that a server uses. Queues grow rapidly as it approaches 100%.",
    lesson: "overload/utilization-and-latency",
  },
  {
    names: ["goodput"],
    description:
      "The rate of requests that succeed while the client is still waiting for them. It excludes errors and late responses.",
    lesson: "overload/load-shedding",
  },
  {
    names: ["timeout"],
    description:
      "The maximum time to wait for a response or other event. A request that times out may still take effect.",
    lesson: "overload/aggressive-timeouts",
  },
  {
    names: ["deadline propagation"],
    description:
      "Passing a request's deadline to downstream calls, so that services can skip work whose result is no longer needed.",
    lesson: "overload/deadline-propagation",
  },
  {
    names: ["load shedding"],
    description: "Rejecting some requests during overload so that the rest complete in time.",
    lesson: "overload/load-shedding",
  },
  {
    names: ["bulkhead"],
    description:
      "A limit on concurrent calls to one dependency. It keeps a slow dependency from exhausting the caller's capacity.",
    lesson: "overload/thread-pool-exhaustion",
  },
  {
    names: ["hedged request", "hedging"],
    description:
      "A second copy of a request, sent when the first has not completed after a delay. The first response wins, which can reduce tail latency.",
    lesson: "overload/hedged-requests",
  },
  {
    names: ["tail latency", "p99"],
    description:
      "The latency of the slowest requests. The p99 is the time within which 99% of requests finish.",
    lesson: "overload/hedged-requests",
  },
  {
    names: ["thundering herd"],
    description: "A load spike caused by many clients sending or retrying requests at the same time.",
    lesson: "overload/thundering-herd",
  },
  {
    names: ["SLO", "service level objective"],
    description:
      "Service level objective: a target for the fraction of requests that succeed, often within a latency limit. The fraction allowed to fail is the error budget.",
    lesson: "caches/stampede",
  },
  {
    names: ["TTL", "time to live"],
    description: "Time to live: how long an entry remains valid before it expires.",
    lesson: "caches/synchronized-expiry",
  },
  {
    names: ["cache stampede"],
    description:
      "A load spike that occurs when a popular cache entry expires and many concurrent requests miss and recompute it.",
    lesson: "caches/stampede",
  },
  {
    names: ["in-sync replicas"],
    description:
      "The replicas of a stream partition that keep up with its leader. A message is committed once all of them have it.",
    lesson: "messages/in-sync-replicas",
  },
  {
    names: ["unclean election"],
    description: "The election of a replica that is not in sync. The messages that it lacks are lost.",
    lesson: "messages/in-sync-replicas",
  },
  {
    names: ["consumer lag"],
    description: "The number of messages in a stream that a consumer group has not yet processed.",
    lesson: "messages/consumer-lag",
  },
  {
    names: ["rebalance", "rebalances"],
    description:
      "The reassignment of a stream's partitions when a consumer joins or leaves its group. The affected partitions are not read until it completes.",
    lesson: "messages/consumer-lag",
  },
  {
    names: ["write-ahead log"],
    description:
      "A log on disk to which a server appends each change before applying it. After a crash, replaying it restores every write that was synced.",
    lesson: "replication/single-point-of-failure",
  },
  {
    names: ["fsync"],
    description:
      "The system call that flushes buffered writes to durable storage. Writes not yet flushed may be lost in a crash.",
    lesson: "consensus/unsynced-entries",
  },
  {
    names: ["saga", "sagas"],
    description:
      "A sequence of steps that each commit in their own service. If one fails, compensations undo the earlier ones.",
    lesson: "services/orchestrated-saga",
  },
  {
    names: ["idempotency key", "idempotency keys"],
    description:
      "An ID that stays the same across retries and redeliveries of a request. The receiver stores it to recognize duplicates.",
    lesson: "services/choreographed-saga",
  },
  {
    names: ["deadlock", "deadlocks"],
    description:
      "A state in which requests wait for locks or connections that only the other waiting requests can release.",
    lesson: "services/lock-order-deadlock",
  },
  {
    names: ["connection pool"],
    description:
      "A fixed number of open connections that requests borrow and return. A request waits if all are in use.",
    lesson: "services/pool-deadlock",
  },
  {
    names: ["fencing token", "fencing tokens"],
    description:
      "A number that increases with each grant of a lock. A store rejects requests whose token is lower than one it has seen.",
    lesson: "services/lock-without-fencing",
  },
  {
    names: ["Amdahl's law"],
    description:
      "If a fraction of the work is serial, parallelism cannot speed it up by more than the inverse of that fraction.",
    lesson: "services/lock-contention",
  },
  {
    names: ["Erlang C"],
    description:
      "The formula for the probability that a request must wait, given the load and the number of workers that share a queue. It assumes Poisson arrivals and exponential service times.",
    lesson: "services/capacity-estimation",
  },
  {
    names: ["graceful degradation"],
    description: "Serving a reduced response instead of an error when a nonessential dependency fails.",
    lesson: "services/graceful-degradation",
  },
  {
    names: ["event sourcing"],
    description:
      "Storing every change as an event in a log, and deriving the current state by replaying the log.",
    lesson: "services/snapshots-and-replay",
  },
  {
    names: ["error budget"],
    description: "The fraction of requests that may fail or be too slow without violating an SLO.",
    lesson: "services/burn-rate-alerts",
  },
  {
    names: ["burn rate"],
    description:
      "How fast a service spends its error budget. At a rate of 1, the budget lasts exactly as long as the SLO's period.",
    lesson: "services/burn-rate-alerts",
  },
  {
    names: ["liveness probe"],
    description: "A periodic test request. A replica that fails several in a row is restarted.",
    lesson: "services/liveness-death-spiral",
  },
  {
    names: ["CrashLoopBackOff"],
    description:
      "The Kubernetes status of a replica that waits for a restart. The wait doubles each time, up to 5 minutes.",
    lesson: "services/liveness-death-spiral",
  },
  {
    names: ["autoscaler"],
    description:
      "A controller that adds or removes replicas to keep a metric, such as CPU utilization, at a target.",
    lesson: "services/stuck-rollout",
  },
  {
    names: ["rolling update"],
    description:
      "A deployment that replaces a few replicas at a time, and waits for the new ones to become ready.",
    lesson: "services/stuck-rollout",
  },
  {
    names: ["service registry"],
    description: "A system, such as DNS, that maps the name of a service to the addresses of its replicas.",
    lesson: "services/dns-failover",
  },
  {
    names: ["serve-stale"],
    description: "Using an expired answer while the registry that could refresh it is unavailable.",
    lesson: "services/dns-failover",
  },
  {
    names: ["shard"],
    description: "One of several independent copies of a system, each of which serves a part of the keys.",
    lesson: "services/hot-shard",
  },
  {
    names: ["resharding"],
    description: "Changing which shard serves which keys, and moving their data accordingly.",
    lesson: "services/resharding",
  },
  {
    names: ["warm pool"],
    description:
      "Replicas that are initialized in advance and kept idle, so that they can take traffic quickly.",
    lesson: "services/autoscaling-lag",
  },
  {
    names: ["strangler migration"],
    description:
      "Replacing a system one endpoint at a time, by changing the routes of a gateway in front of it.",
    lesson: "services/strangler-migration",
  },
  {
    names: ["request mirroring"],
    description: "Sending copies of real requests to another service, and discarding its responses.",
    lesson: "services/strangler-migration",
  },
  {
    names: ["sunset"],
    description: "The time at which a provider stops serving an old version of its API.",
    lesson: "services/api-sunset",
  },
  {
    names: ["backward compatible"],
    description: "Describes a schema change after which new code can still read old data.",
    lesson: "services/readers-first",
  },
  {
    names: ["forward compatible"],
    description: "Describes a schema change after which old code can still read new data.",
    lesson: "services/readers-first",
  },
  {
    names: ["field number"],
    description: "The number that identifies a field in a Protobuf message, in place of its name.",
    lesson: "services/reused-field-number",
  },
  {
    names: ["backfill"],
    description: "A background job that converts existing records to a new form.",
    lesson: "services/expand-backfill-contract",
  },
  {
    names: ["blast radius"],
    description: "The part of a system, or of its users, that one failure can affect.",
    lesson: "services/cells",
  },
  {
    names: ["canary"],
    description:
      "A new version that gets a small share of the traffic, so that a defect affects few requests.",
    lesson: "services/deployment-strategies",
  },
  {
    names: ["blue/green deployment", "blue-green deployment"],
    description:
      "Starting a full set of new replicas next to the old ones, and then switching all traffic at once.",
    lesson: "services/deployment-strategies",
  },
  {
    names: ["raft/election-safety"],
    description: "At most one leader is elected in a term.",
    lesson: "consensus/split-vote",
  },
  {
    names: ["raft/log-matching"],
    description:
      "If two logs have an entry with the same index and term, they are identical up to that entry.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["raft/leader-append-only"],
    description: "A leader only appends to its log. It never overwrites or deletes an entry.",
    lesson: "consensus/leader-partition",
  },
  {
    names: ["raft/leader-completeness"],
    description: "An entry that was committed is in the log of every later leader.",
    lesson: "consensus/unsynced-entries",
  },
  {
    names: ["raft/state-machine-safety"],
    description: "No two nodes apply different commands at the same log index.",
    lesson: "consensus/random-nemesis",
  },
];
