lightcone-path: 1
title: Overload and recovery
says: Outages that outlive their cause
steps:
  - lesson: overload/the-hockey-stick
  - lesson: overload/retry-storm
    because: A busy server has long queues. Impatient clients make them longer, and then they never end.
  - lesson: overload/how-long-a-stall
    because: Not every stall ends like that. It depends on its length and on the load.
  - lesson: overload/a-store-loses-its-leader
    because: The stall need not be anybody's mistake. An election takes a second or two.
  - lesson: overload/eight-remedies
    because: So what would have helped? Ten changes to the same outage, each from the same moment.
  - lesson: overload/time-outs-that-are-too-short
    because: A storm needs no outage. A time-out below the usual answer is enough.
  - lesson: overload/everybody-comes-back-at-once
    because: Waiting before the next attempt helps only if not everybody waits equally long.
  - lesson: overload/a-second-request-for-the-slowest
    because: "Retries can also do good: not after a failure, but before one."
  - lesson: overload/two-choices
    because: Where a request goes matters as much as how often it is sent.
  - lesson: overload/a-broken-server-is-fast
    because: The least busy server is a good choice, unless it is idle because it fails.
  - lesson: overload/one-slow-call-empties-the-site
    because: So far one service was slow. It takes those with it that wait for it.
  - lesson: overload/a-breaker-opens-on-a-healthy-service
    because: A circuit breaker stops such calls. It must know whose fault a failure was.
  - lesson: overload/a-breaker-that-retries-have-blinded
    because: "This one makes the opposite mistake: it does not open when it should."
  - lesson: overload/the-newest-first
    because: When there is more work than time, somebody is not served. The question is who.
  - lesson: overload/deadlines-handed-on
    because: A queue should at least not hold those who have already left.
  - lesson: overload/the-noisy-neighbour
    because: Among those who wait, one customer can take all the room.
  - lesson: overload/twice-the-limit
    because: A limit for each customer helps, if it is counted well.
  - lesson: overload/checks-that-eject-the-healthy
    because: A balancer protects clients from ill servers, and can take out the healthy ones.
  - lesson: overload/healthy-and-unasked
    because: Even when the servers are back, somebody must notice.
  - lesson: overload/a-queue-that-sheds
    because: "At last the simplest protection: a queue that does not keep everybody."
