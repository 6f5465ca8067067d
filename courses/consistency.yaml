lightcone-path: 1
title: Consistency
says: The values a read may return
steps:
  - lesson: consistency/cp-partition
  - lesson: consistency/ap-partition
    because: The same partition, and a store that made the other choice.
  - lesson: consistency/follower-reads
    because: Between these two there is much room. This store gives up only that a read is new.
  - lesson: consistency/read-your-writes
    because: An old answer hurts most when the new value is your own.
  - lesson: consistency/session-token
    because: The same photo, and a client that carries what it has seen.
  - lesson: consistency/monotonic-reads
    because: Not only your own writes can go missing. What you have already read can, too.
  - lesson: consistency/causality-violation
    because: The last lessons looked at one client. Between two clients effects can come before their causes.
  - lesson: consistency/causal-order
    because: A replica can wait for the question before it shows the reply.
  - lesson: consistency/causal-divergence
    because: Causality orders what depends on each other. The rest stays open.
  - lesson: consistency/lww-clock-skew
    because: Replicas can agree by taking the latest write. Then clocks decide what is kept.
  - lesson: consistency/or-set
    because: Nothing need be thrown away if the type of the data knows how to merge.
  - lesson: consistency/causal-availability
    because: Stores without a leader need such care. This is what one gets for it.
