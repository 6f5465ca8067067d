lightcone-path: 1
title: Transactions
says: Several reads and writes as one step, and the anomalies when they are not
steps:
  - lesson: transactions/lost-update
  - lesson: transactions/write-skew
    because: There both wrote to the same place, which a database can notice. Here they write to two.
  - lesson: transactions/write-skew-serializable
    because: The same two doctors, in a database that locks what they read.
  - lesson: transactions/without-commit-wait
    because: Locks make readers wait. Timestamps need not, on any number of servers, but they come from clocks.
  - lesson: transactions/commit-wait
    because: Clocks are wrong by a known amount. So one can wait until it does not matter.
  - lesson: transactions/two-phase-commit-blocking
    because: One database can undo what it has not committed. Several have to agree on whether to.
