lightcone-path: 1
title: Consensus
says: Agreement among nodes, and its limits when some cannot be reached
steps:
  - lesson: consensus/leader-partition
  - lesson: consensus/first-election
    because: Somebody had to become the leader first. This is how.
  - lesson: consensus/split-vote
    because: An election can also end without a winner.
  - lesson: consensus/unsynced-entries
    because: A leader is elected. Now it crashes, and its disk has not kept everything that it knew.
  - lesson: consensus/minority-partition
    because: A crashed leader is silent. One that is cut off goes on talking to its clients.
  - lesson: consensus/flapping-link
    because: There the network was cut in both directions. Here a link fails in one direction only, again and again.
  - lesson: consensus/flapping-link-with-prevote
    because: The same link once more, with the two rules that were made for it.
  - lesson: consensus/crash-vs-pause
    because: So far a leader was either there or gone. The others notice the one much earlier than the other.
  - lesson: consensus/lease-read
    because: Asking a majority for every read is slow. A leader can trust its clock instead, if the clock is right.
  - lesson: consensus/dueling-proposers
    because: "Raft has one leader for this reason: two that propose at once can stop each other for ever."
  - lesson: consensus/random-nemesis
    because: Each fault so far came alone. Here they come in any order, and together.
