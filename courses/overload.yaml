lightcone-path: 1
title: Overload and recovery
says: Outages that outlive their cause
steps:
  - lesson: overload/utilization-and-latency
  - lesson: overload/retry-storm
    because: A busy server has long queues. Impatient clients make them longer, and then they never end.
  - lesson: overload/stall-tolerance
    because: Not every stall ends like that. It depends on its length and on the load.
  - lesson: overload/metastable-failure
    because: The stall need not be anybody's mistake. An election takes a second or two.
  - lesson: overload/retry-storm-mitigations
    because: So what would have helped? Ten changes to the same outage, each from the same moment.
  - lesson: overload/aggressive-timeouts
    because: A storm needs no outage. A time-out below the usual answer is enough.
  - lesson: overload/thundering-herd
    because: Waiting before the next attempt helps only if not everybody waits equally long.
  - lesson: overload/hedged-requests
    because: "Retries can also do good: not after a failure, but before one."
  - lesson: overload/power-of-two-choices
    because: Where a request goes matters as much as how often it is sent.
  - lesson: overload/black-hole-server
    because: The least busy server is a good choice, unless it is idle because it fails.
  - lesson: overload/thread-pool-exhaustion
    because: So far one service was slow. It takes those with it that wait for it.
  - lesson: overload/circuit-breaker-false-trip
    because: A circuit breaker stops such calls. It must know whose fault a failure was.
  - lesson: overload/circuit-breaker-with-retries
    because: "This one makes the opposite mistake: it does not open when it should."
  - lesson: overload/lifo-under-overload
    because: When there is more work than time, somebody is not served. The question is who.
  - lesson: overload/deadline-propagation
    because: A queue should at least not hold those who have already left.
  - lesson: overload/noisy-neighbor
    because: Among those who wait, one customer can take all the room.
  - lesson: overload/fixed-window-burst
    because: A limit for each customer helps, if it is counted well.
  - lesson: overload/health-check-cascade
    because: A balancer protects clients from ill servers, and can take out the healthy ones.
  - lesson: overload/outlier-ejection
    because: Even when the servers are back, somebody must notice.
  - lesson: overload/load-shedding
    because: "At last the simplest protection: a queue that does not keep everybody."
