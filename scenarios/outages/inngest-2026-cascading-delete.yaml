lightcone: 2
title: "Inngest, 2026: a cascading delete and its retries"
concept: outages
summary: An account deletion holds its locks, and ten retries queue behind it. Blocked queries take every pooled connection, until operators cancel them.
keywords: [Inngest, PostgreSQL, PgBouncer, cascading delete, lock contention, connection pool, retries]
# One minute of the incident takes 2 s. The load and the pool are scaled down.
services:
  pgbouncer:
    # 20 server connections. A client waits for one until query_wait_timeout, and max_client_conn bounds the clients.
    concurrency: 20
    queueTimeout: 4s
    maxInFlight: 100
    serviceTime: 100us
    calls: postgres
    policy: { timeout: 1h }
  postgres:
    concurrency: 200
    locks: { user: {}, shared-rows: {} }
    flags: { soft-delete: 0% }
    endpoints:
      query: [{ serviceTime: 15ms }, { probability: 10%, lock: shared-rows, serviceTime: 1ms }]
      delete-account:
        lock: user
        steps:
          # The cascade holds its locks until it commits, and eventually reaches rows that other queries need.
          - { unlessFlag: soft-delete, steps: [{ serviceTime: 56s }, { lock: shared-rows, serviceTime: 90s }] }
          - { flag: soft-delete, serviceTime: 20ms }
clients:
  platform: { calls: pgbouncer.query, count: 4, rate: 25/s, policy: { timeout: 10s } }
  marketplace:
    calls: pgbouncer
    # The trigger. The deletion is requested again whenever it times out.
    script: [{ at: 10s, client: marketplace1, call: delete-account }]
    policy: { timeout: 3s, retry: { maxAttempts: 11, initialBackoff: 0s, retryOn: [timeout] } }
faults:
  # The operators restart PgBouncer, and later cancel the blocked queries.
  - { at: 104s, crash: pgbouncer, for: 1s, label: Restart }
  - { at: 129s, admin: postgres, command: cancel, label: Queries canceled }
network: { connections: {} }
run: { until: 160s }
metrics: [availability of platform from 80s to 129s, resource-waiters max of postgres, queue-length max of pgbouncer]
pair:
  sides:
    - { name: As it happened, description: A hard delete cascades in one transaction }
    - name: With the fix
      description: A soft delete changes only a few rows
      with: &fix { services.postgres.flags.soft-delete: 100%, "faults[0].disabled": true, "faults[1].disabled": true }
  outcomes:
    - { label: "Unrelated queries served, 80 s to 129 s", metric: availability of platform from 80s to 129s }
    - { label: Most retries waiting for the account, metric: resource-waiters max of postgres resource user }
    - { label: Most queries waiting for other rows, metric: resource-waiters max of postgres resource shared-rows }
    - { label: Most clients waiting in PgBouncer, metric: queue-length max of pgbouncer }
claims:
  - { description: "Ten retries queue behind the first deletion and hold connections, but no other query fails yet.", expect: "metric(resource-waiters max of postgres resource user) == 10 and metric(utilization of pgbouncer from 45s to 60s) > 50% and metric(availability of platform to 60s) == 1" }
  - { description: "Blocked queries take the remaining connections, and PgBouncer rejects unrelated clients.", expect: "metric(availability of platform from 80s to 104s) == 0 and metric(requests-rejected of pgbouncer) > 100" }
  - { description: "After PgBouncer restarts, its pool fills up again.", expect: "metric(availability of platform from 106s to 108s) > 50% and metric(availability of platform from 120s to 124s) < 10%" }
  - { description: "Canceling the queries ends the outage.", expect: "metric(availability of platform from 131s) == 1" }
  - { description: "With a soft delete, the first attempt succeeds, and so does every query.", with: *fix, expect: "metric(server-requests of postgres endpoint delete-account) == 1 and metric(availability) == 1" }
view:
  figure: { kind: time-series, title: Requests blocked by the deletion that starts at 10 s, series: [resource-waiters of postgres as Waiting for either lock, queue-length of pgbouncer as Waiting in PgBouncer], interval: 2s }
