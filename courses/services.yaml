lightcone-course: 1
title: Services
description: Calls, locks, sagas and alerts in a system of many services
steps:
  - lesson: services/n-plus-one-calls
  - lesson: services/join-or-fan-out
    because: A batch saves round trips, but every item is still read. A precomputed result avoids those reads.
  - lesson: services/capacity-estimation
    because: The feed had too few workers. Even a service with enough workers for its average load makes requests wait.
  - lesson: services/availability-chain
    because: A service with enough workers still depends on every service that it calls.
  - lesson: services/graceful-degradation
    because: Every required call lowers availability. Not every call has to be required.
  - lesson: services/retry-amplification
    because: A required call can be retried instead. If every tier retries, the attempts multiply.
  - lesson: services/token-lifetime
    because: A cached result avoids the call altogether. An access token is such a result.
  - lesson: services/lock-contention
    because: Requests also depend on each other inside one service, as soon as they share a lock.
  - lesson: services/lock-order-deadlock
    because: Finer locks reduce contention. A request may then need two of them.
  - lesson: services/pool-deadlock
    because: A deadlock does not need two locks. One connection pool is enough.
  - lesson: services/lock-without-fencing
    because: A lock that several machines share must expire, because its holder can crash. But a holder that seems to have crashed may only be paused.
  - lesson: services/orchestrated-saga
    because: No lock or transaction covers the databases of several services. A saga undoes its steps instead.
  - lesson: services/choreographed-saga
    because: Queues can keep a saga's progress in place of an orchestrator. However, queues deliver some messages twice.
  - lesson: services/snapshots-and-replay
    because: A durable log survives a crash. Reading it back takes time.
  - lesson: services/burn-rate-alerts
    because: Recovery often starts with an alert. An alert sees only what its objective measures.
  - lesson: services/trace-sampling
    because: An alert says that requests are failing. A trace shows why, but only if the trace was sampled.
  - lesson: services/liveness-death-spiral
    because: Automation can act on a failure before anyone reads an alert. It can also make the failure worse.
  - lesson: services/deployment-strategies
    because: A probe cannot tell that a new version gives wrong responses. The way it is rolled out decides how many users get them.
  - lesson: services/stuck-rollout
    because: A rollout is not the only controller. When two controllers share a fleet, each changes what the other sees.
  - lesson: services/autoscaling-lag
    because: Even an autoscaler that sees the load correctly needs time to add capacity.
  - lesson: services/dns-failover
    because: A controller can replace a server in seconds. Its callers learn of the change only when their cached answers expire.
  - lesson: services/pooler-backoff
    because: A caller that knows the new address still has to connect to it.
  - lesson: services/staged-configuration
    because: Caches and backoffs slow down a good change. Nothing slows down a bad setting, unless it is pushed in stages.
  - lesson: services/hot-shard
    because: Any replica can serve any request. A shard serves only its own keys, so its load depends on them.
  - lesson: services/resharding
    because: A better placement of keys helps only once their data has moved.
  - lesson: services/strangler-migration
    because: Resharding moves keys between copies of one system. Routes can replace a whole system, one endpoint at a time.
  - lesson: services/api-sunset
    because: A migration ends when the old route is removed. That is harder if other people control the clients.
  - lesson: services/cells
    because: Routes can also keep tenants apart, so that one failure reaches only some of them.
  - lesson: services/api-gateway
    because: Cells keep tenants apart, but all their requests still pass through one gateway.
  - lesson: services/sidecar
    because: A gateway applies policies to requests from outside. A proxy beside each service does the same for internal calls.
  - lesson: services/cold-starts
    because: A platform can take over more than retries. It can also decide when a service runs at all.
  - lesson: services/eight-fallacies
    because: Proxies and platforms make a remote call look like a local one. It still behaves differently.
  - lesson: services/readers-first
    because: Machines also differ in their code, because services are deployed separately. They must still read each other's messages.
  - lesson: services/reused-field-number
    because: A rejected message is at least visible. An incompatible change can also go unnoticed.
  - lesson: services/rollback-meets-new-data
    because: New code must read old data. After a rollback, old code must also read new data.
  - lesson: services/expand-backfill-contract
    because: An incompatible change becomes safe as a sequence of compatible ones.
  - lesson: services/embed-or-reference
    because: A migration takes several releases, so the shape of the data deserves thought from the start.
