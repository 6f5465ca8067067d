lightcone-path: 1
title: Clocks
says: The order of events when clocks disagree
steps:
  - lesson: clocks/clock-skew
  - lesson: clocks/lamport-and-vector
    because: If the time of day cannot put causes before effects, a counter can.
  - lesson: clocks/hybrid-logical-clock
    because: A counter does not say how late it is. This clock does both.
