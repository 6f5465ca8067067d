lightcone-course: 1
title: Start here
description: "From a single copy of the data to the guarantees of replicated data: linearizable, sequential, causal, eventual"
steps:
  - lesson: replication/single-point-of-failure
  - lesson: replication/async-failover
    because: A single copy is unavailable while its server is down. A replica can take over, but it may lag behind.
  - lesson: replication/split-brain
    because: A replaced primary may still be running, and then two servers accept writes.
  - lesson: consensus/leader-partition
    because: Two leaders do no harm if only one of them can commit. That requires a majority to agree.
  - lesson: consistency/cp-partition
    because: With a majority, every response is correct, as if there were a single copy. This is linearizability, and it has a price.
  - lesson: consistency/follower-reads
    because: One leader serves every client. If followers also serve reads, some reads are stale, but all clients still see one order. This is sequential consistency.
  - lesson: consistency/causality-violation
    because: A single order requires coordination before responding. If each replica responds on its own, a reply can appear before its question.
  - lesson: consistency/causal-order
    because: The reply depends on its question, so each write records what its author had seen. This is causal consistency.
  - lesson: consistency/causal-divergence
    because: Causality orders a question and its reply. It does not order two concurrent writes.
  - lesson: consistency/or-set
    because: Replicas must not disagree forever. The guarantee that they converge is eventual consistency. One way to converge is to merge all writes and lose none.
