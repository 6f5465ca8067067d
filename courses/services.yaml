lightcone-course: 1
title: Services
description: Calls, locks, sagas and alerts in a system of many services
steps:
  - lesson: services/n-plus-one-calls
  - lesson: services/join-or-fan-out
    because: A batch saves round trips, but every item is still read. A prepared copy saves that work too.
  - lesson: services/capacity-estimation
    because: That service had too few workers. Having enough on average is not sufficient either.
  - lesson: services/availability-chain
    because: A service with enough workers still depends on every service that it calls.
  - lesson: services/graceful-degradation
    because: Every required call lowers availability. Not every call has to be required.
  - lesson: services/retry-amplification
    because: A required call can be retried instead. Retries multiply if every tier makes them.
  - lesson: services/token-lifetime
    because: A cached result avoids the call altogether. An access token is such a result.
  - lesson: services/lock-contention
    because: Requests also depend on each other inside one service, as soon as they share a lock.
  - lesson: services/lock-order-deadlock
    because: Finer locks reduce contention. A request may then need two of them.
  - lesson: services/pool-deadlock
    because: A deadlock does not need two locks. One connection pool is enough.
  - lesson: services/lock-without-fencing
    because: A lock that several machines share must expire, because its holder can crash. Its holder may only be paused.
  - lesson: services/orchestrated-saga
    because: No lock or transaction covers the databases of several services. A saga undoes its steps instead.
  - lesson: services/choreographed-saga
    because: Queues can keep a saga's progress in place of an orchestrator. They deliver some messages twice.
  - lesson: services/snapshots-and-replay
    because: A durable log survives a crash. Reading it back takes time.
  - lesson: services/burn-rate-alerts
    because: Recovery often starts with an alert. An alert sees only what its objective measures.
  - lesson: services/trace-sampling
    because: An alert says that requests are failing. A trace says why, if it was kept.
