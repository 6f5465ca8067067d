lightcone-path: 1
title: Replication
says: Copies of the data, and what survives a crash
steps:
  - lesson: replication/single-point-of-failure
  - lesson: replication/synchronous-replication
    because: One copy is away when its server is. With more copies somebody must decide when a write is done.
  - lesson: replication/async-failover
    because: A write that waits for nobody is fast. This is its risk.
  - lesson: replication/stale-primary
    because: That primary was dead. This one only stood still, and comes back.
  - lesson: replication/sentinel-discovery
    because: The same mistake in a store that many people run, with three managers beside it.
  - lesson: replication/split-brain
    because: "Here nobody stands still: the network is cut, and both sides have a primary."
  - lesson: replication/fencing
    because: The old primary cannot know that it was replaced. So the others must stop listening to it.
  - lesson: replication/chain-reads
    because: A primary sends each write to all backups. The copies can also pass it on, one to the next.
  - lesson: replication/chain-tail-fails
    because: In a chain the last server answers the reads. What if it crashes?
  - lesson: replication/quorum-overlap
    because: Primary and chain need somebody who reorders them after a crash. Quorums need nobody.
  - lesson: replication/quorum-too-small
    because: Two of three always meet. Smaller quorums are faster, and may miss each other.
  - lesson: replication/sloppy-quorum
    because: When too few of the right nodes are up, others can stand in for them. That saves the write only if they live.
  - lesson: replication/tombstone-resurrection
    because: Copies that were missed are handed over later. That goes wrong for something that is no longer there.
  - lesson: replication/stale-redelivery
    because: Replicas compare what they hold. A search index or a cache only hears of changes, and not always in order.
  - lesson: replication/text-merge
    because: So far one of two writes had to lose. Texts can keep both.
