lightcone-course: 1
title: System design
description: The main decisions in a growing system, from its first server to a second region
steps:
  - lesson: overload/utilization-and-latency
  - lesson: services/capacity-estimation
    because: Latency rises steeply near full utilization, so a service needs spare capacity. The next question is how much.
  - lesson: overload/power-of-two-choices
    because: More capacity means more servers. Something must decide which one gets each request.
  - lesson: services/autoscaling-lag
    because: Load changes during the day. The number of servers can follow it, but not at once.
  - lesson: caches/stampede
    because: The cheapest request is one that the servers never see. A cache serves those, until an entry expires.
  - lesson: caches/stale-set
    because: A cache is a second copy of the data, and two copies can disagree.
  - lesson: storage/btree-or-lsm
    because: Writes and cache misses still reach the database. Its storage engine decides what they cost.
  - lesson: storage/secondary-indexes
    because: An index makes a query cheap, and adds work to every write.
  - lesson: transactions/lost-update
    because: A fast database serves many requests at once, and they can interfere with each other.
  - lesson: replication/async-failover
    because: One database server is a single point of failure. A replica can take over, if it has all the data.
  - lesson: consistency/read-your-writes
    because: A replica can also serve reads. Those reads see its lag.
  - lesson: pairs/cap
    because: If the replicas cannot reach each other, a store must choose between responding and being consistent.
  - lesson: consensus/leader-partition
    because: A consistent store lets only a majority of its replicas continue.
  - lesson: services/hot-shard
    because: Every replica stores every write. To handle more writes, the data must be split.
  - lesson: services/availability-chain
    because: The application can be split too. Each new service is another dependency.
  - lesson: services/n-plus-one-calls
    because: A function call has become a network round trip, so the design of an API now affects latency.
  - lesson: network/cold-connections
    because: A call also needs a connection, and opening one takes several round trips.
  - lesson: services/api-gateway
    because: Clients should not have to know every service. A gateway gives them one address.
  - lesson: overload/retry-storm
    because: Calls between services fail, and callers retry them. That adds load at the worst time.
  - lesson: overload/load-shedding
    because: A service cannot rely on its callers to slow down. It can reject what it cannot finish.
  - lesson: messages/publish-subscribe
    because: Some work does not have to finish before the response. A topic keeps it until a service is ready.
  - lesson: messages/duplicate-delivery
    because: A broker that never loses a message must sometimes deliver it twice.
  - lesson: messages/outbox
    because: A service must also update its database and publish a message together, or do neither.
  - lesson: messages/polling-or-push
    because: Users also wait for events. They can keep asking, or the server can tell them.
  - lesson: services/orchestrated-saga
    because: A business operation can span several services, and no transaction covers them all.
  - lesson: services/deployment-strategies
    because: The system now tolerates failed machines. Many outages come from its own releases instead.
  - lesson: services/readers-first
    because: During a release, old and new code exchange data.
  - lesson: services/burn-rate-alerts
    because: Some failures pass every safeguard. Someone must then find out in time.
  - lesson: storage/standby-region
    because: The last failure to plan for is the loss of a whole region.
  - lesson: services/eight-fallacies
    because: Most of these lessons began with an assumption about the network that turned out to be false.
