lightcone-course: 1
title: Storage
description: What reads and writes cost on a disk, and what a backup brings back
steps:
  - lesson: storage/btree-or-lsm
  - lesson: storage/index-or-scan
    because: A random read costs far more than a sequential one. That also decides whether an index helps a query.
  - lesson: storage/secondary-indexes
    because: Indexes make some reads cheap. Every write pays for them.
  - lesson: storage/compaction-stall
    because: An LSM tree defers the cost of its writes. When that cost comes due, other parts of the system notice.
  - lesson: storage/archive-gap
    because: Replicas protect against a failed disk. Against a lost region or a mistake, only a backup helps.
  - lesson: storage/standby-region
    because: The archive determines how much a restore loses. A standby determines how long it takes.
  - lesson: storage/erased-user-returns
    because: A backup keeps everything, including what was meant to be gone.
