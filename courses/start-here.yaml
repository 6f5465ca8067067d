lightcone-course: 1
title: Start here
description: "From what a replica is to the guarantees of replicated data: linearizable, sequential, causal, eventual"
steps:
  - lesson: replication/what-is-a-replica
  - lesson: replication/single-point-of-failure
    because: Replicas can be stale. A single copy never is, so why not keep just one?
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
summary:
  - Replicas keep data available after a crash, but they can be stale.
  - A failover loses writes if replication is asynchronous, or if the old primary is not fenced off.
  - Majorities make replicas behave like a single copy. During a partition, the smaller side is then unavailable.
  - Sequential, causal and eventual consistency promise less, and wait less.
quiz:
  - question: A primary acknowledges a write before any backup has it, and then crashes. What can a failover do to that write?
    choices: [Lose it, Apply it twice, Only delay it]
    answer: 1
    explanation: The new primary never received the write, and the old one discards it when it rejoins.
  - question: What keeps a replaced primary from acknowledging more writes?
    choices: [A faster failover, Backups that reject older epochs, A larger number of backups]
    answer: 2
    explanation: This is fencing. The old primary cannot know that it was replaced, so the other replicas must stop it.
  - question: A partition splits seven Raft replicas into four and three. The old leader is among the three. Which side can commit writes?
    choices: [The side with three, The side with four, Both, Neither]
    answer: 2
    explanation: Four of seven are a majority, so they elect a new leader. The old leader cannot commit anything.
  - question: A read starts after a write was acknowledged, but returns the older value. Which guarantee is certainly violated?
    choices: [Linearizability, Sequential consistency, Eventual consistency]
    answer: 1
    explanation: Only linearizability requires reads to follow real time. The other two allow stale reads.
  - question: A forum must never show a reply without its question, and every replica must keep responding during a partition. Which guarantee fits?
    choices: [Linearizability, Eventual consistency, Causal consistency]
    answer: 3
    explanation: Causal consistency orders a reply after its question without waiting for other replicas.
  - question: Two clients add different items to a cart on opposite sides of a partition. Which design keeps both items?
    choices: [Last write wins, Keeping the write that arrives last, An OR-set]
    answer: 3
    explanation: An OR-set merges concurrent additions. The other two rules keep one write and drop the other.
