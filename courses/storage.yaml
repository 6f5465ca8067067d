lightcone-course: 1
title: Storage
description: What reads and writes cost on a disk, and what happens when the disk cannot keep up
steps:
  - lesson: storage/btree-or-lsm
  - lesson: storage/index-or-scan
    because: A random read costs far more than a sequential one. That also decides whether an index helps a query.
  - lesson: storage/secondary-indexes
    because: Indexes make some reads cheap. Every write pays for them.
  - lesson: storage/compaction-stall
    because: An LSM tree defers the cost of its writes. When that cost comes due, other parts of the system notice.
