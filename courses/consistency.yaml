lightcone-course: 1
title: Consistency
description: The values a read may return
steps:
  - lesson: consistency/cp-partition
  - lesson: consistency/ap-partition
    because: The same partition, in a store that chooses availability instead.
  - lesson: consistency/follower-reads
    because: Many models lie between these two extremes. This store gives up only the freshness of reads.
  - lesson: consistency/read-your-writes
    because: A stale read hurts most when it misses your own write.
  - lesson: consistency/session-token
    because: The same photo, but the client carries a token that records what it has seen.
  - lesson: consistency/monotonic-reads
    because: Your own writes are not all that can disappear. So can data that you have already read.
  - lesson: consistency/causality-violation
    because: The previous lessons followed one client. Across clients, effects can appear before their causes.
  - lesson: consistency/causal-order
    because: A replica can wait for the question before it shows the reply.
  - lesson: consistency/causal-divergence
    because: Causal consistency orders dependent writes. It leaves concurrent writes unordered.
  - lesson: consistency/lww-clock-skew
    because: Replicas can converge by keeping the latest write. Then clocks decide which write survives.
  - lesson: consistency/or-set
    because: No write has to be discarded if the data type defines a merge.
  - lesson: consistency/causal-availability
    because: Leaderless stores need this extra care. In return, they stay available.
