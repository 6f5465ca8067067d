lightcone-path: 1
title: Start here
says: "From one copy of the data to what several copies can promise: linearizable, sequential, causal, eventual"
steps:
  - lesson: replication/single-point-of-failure
  - lesson: replication/async-failover
    because: One copy does not answer while its server is down. A second one can take over, but it may be behind.
  - lesson: replication/split-brain
    because: A replaced primary may still be alive, and then two servers take writes.
  - lesson: consensus/leader-partition
    because: Two leaders do no harm if only one of them can commit. For that a majority must agree.
  - lesson: consistency/cp-partition
    because: With a majority every answer is correct, as if there were one copy. That is called linearizable, and it has a price.
  - lesson: consistency/follower-reads
    because: One leader answers everybody. If followers answer reads as well, some answers are old, but all clients still see one order. That is called sequential.
  - lesson: consistency/causality-violation
    because: One order for all means asking others before answering. If each replica answers alone, a reply can come before its question.
  - lesson: consistency/causal-order
    because: The reply needs its question. So each write says what its author had seen. That is called causal.
  - lesson: consistency/causal-divergence
    because: Causality orders a question and its reply. It says nothing of two writes that know nothing of each other.
  - lesson: consistency/or-set
    because: Two replicas must not disagree for ever. That they end up equal is called eventual. One way there is to merge all writes and lose none.
