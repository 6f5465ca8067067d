lightcone-course: 1
title: Transactions
description: Several reads and writes as one atomic step, and the anomalies of weak isolation
steps:
  - lesson: transactions/lost-update
  - lesson: transactions/write-skew
    because: Those transactions wrote the same key, which a database can detect. These write different keys.
  - lesson: transactions/write-skew-serializable
    because: The same two doctors, in a database that locks what they read.
  - lesson: transactions/phantom-read
    because: A lock protects a row that exists. A query for a range also depends on the rows that do not.
  - lesson: transactions/optimistic-concurrency
    because: Locks make transactions wait. A database can instead let them run, and check for conflicts at the end.
  - lesson: transactions/without-commit-wait
    because: Locks block readers. Timestamps need not, on any number of servers, but they depend on clocks.
  - lesson: transactions/commit-wait
    because: If clock error has a known bound, a commit can wait it out.
  - lesson: transactions/two-phase-commit-blocking
    because: One database can roll back on its own. Several must agree on whether to commit.
