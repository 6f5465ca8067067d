lightcone-course: 1
title: Side by side
description: Two synchronized runs with one difference
steps:
  - lesson: pairs/cap
  - lesson: pairs/fencing
    because: A store with a primary faces the same choice when a failover leaves two of them.
  - lesson: pairs/lww-or-merge
    because: A store that stays available must resolve conflicting writes.
  - lesson: pairs/leases
    because: Clocks can also break a store that has a leader.
  - lesson: pairs/prevote
    because: A leader can be replaced too late, or too often.
  - lesson: pairs/commit-wait
    because: A store can rely on clocks safely if it knows how wrong they may be.
