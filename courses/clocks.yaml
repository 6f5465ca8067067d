lightcone-course: 1
title: Clocks
description: Ordering events when clocks disagree
steps:
  - lesson: clocks/clock-skew
  - lesson: clocks/lamport-and-vector
    because: Wall-clock time cannot order causes before effects, but a counter can.
  - lesson: clocks/hybrid-logical-clock
    because: A counter says nothing about wall-clock time. A hybrid logical clock provides both.
