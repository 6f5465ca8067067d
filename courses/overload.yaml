lightcone-course: 1
title: Overload and recovery
description: Outages that outlive their cause
steps:
  - lesson: overload/utilization-and-latency
  - lesson: overload/retry-storm
    because: A busy server has a long queue. Retries make it longer, until it never drains.
  - lesson: overload/stall-tolerance
    because: Not every stall ends in a retry storm. It depends on the stall's duration and on the load.
  - lesson: overload/metastable-failure
    because: A stall needs no bug or operator error. A leader election takes a second or two.
  - lesson: overload/retry-storm-mitigations
    because: What would have helped? Ten changes to the same outage, each applied at the same time.
  - lesson: overload/aggressive-timeouts
    because: A retry storm needs no outage. A timeout below the typical latency is enough.
  - lesson: overload/thundering-herd
    because: Backoff helps only if clients do not all wait equally long.
  - lesson: overload/hedged-requests
    because: A second attempt can also help, if it is sent before the first one fails.
  - lesson: overload/power-of-two-choices
    because: Where a request goes matters as much as how often it is sent.
  - lesson: overload/black-hole-server
    because: The least loaded server is a good choice, unless it is idle because it fails fast.
  - lesson: overload/thread-pool-exhaustion
    because: A server that hangs instead of failing can take down the callers that block on it.
  - lesson: overload/circuit-breaker-false-trip
    because: A circuit breaker stops such calls, but it must attribute each failure to the right service.
  - lesson: overload/circuit-breaker-with-retries
    because: "This breaker has the opposite problem: it stays closed when it should open."
  - lesson: overload/lifo-under-overload
    because: Under overload, some requests are not served. The queue discipline decides which.
  - lesson: overload/deadline-propagation
    because: At the least, a server should skip requests whose callers have timed out.
  - lesson: overload/noisy-neighbor
    because: In a shared queue, one tenant can take all the capacity.
  - lesson: overload/fixed-window-burst
    because: A per-tenant rate limit helps, if it counts requests accurately.
  - lesson: overload/health-check-cascade
    because: Health checks protect clients from failing servers, but they can also eject healthy ones.
  - lesson: overload/outlier-ejection
    because: When servers recover, the load balancer still has to notice.
  - lesson: overload/load-shedding
    because: "Finally, the simplest protection: a queue that sheds excess requests."
