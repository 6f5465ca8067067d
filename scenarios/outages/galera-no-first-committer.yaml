lightcone: 2
title: "Galera: the first committer does not win"
concept: outages
summary: Transactions on different nodes update the same accounts. Two that conflict can both commit, and updates are lost.
keywords: [Galera, MariaDB, certification, multi-primary, snapshot isolation, first committer wins, lost update, Jepsen]
cluster:
  nodes: 5
  program: certification
  options: { firstCommitterWins: false, operationTime: exponential(5ms), suspectTimeout: 5s }
network: { latency: 500us..1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 5
  target: sticky # one client for each node
  rate: 50/s
  keys: [account1, account2]
  length: [2, 4]
run: { until: 10s } # there is no fault
checks: [read-committed, snapshot-isolation: invalid, certification/commit-order]
metrics: [operations-ok]
pair:
  sides:
    - { name: As it happened, description: Each vertical line is a commit that overwrites a concurrent write }
    - name: With the fix
      description: The first committer wins
      with: &fix { cluster.options.firstCommitterWins: true }
  outcomes:
    - { label: Snapshot-isolated, check: snapshot-isolation }
    - { label: Transactions that commit, metric: operations-ok }
claims:
  - description: Certification aborts some conflicts, but commits others over a concurrent write.
    expect: count(abort) > 10 and count(overwrite) > 10
  - description: All nodes agree on the order of commits, and yet the history violates snapshot isolation.
    expect: check(certification/commit-order) == valid and check(snapshot-isolation) == invalid
  - description: With all clients on one node, the same workload loses no update.
    with: { workload.target: n1 }
    expect: count(overwrite) == 0 and not violated(snapshot-isolation)
  - description: If the first committer wins, those transactions abort, and snapshot isolation holds.
    with: *fix
    expect: count(abort) > 10 and count(overwrite) == 0 and check(snapshot-isolation) == valid
view:
  figure: { kind: time-series, title: Transactions, series: [goodput as Committed, errors as Aborted], interval: 1s, annotations: [overwrite as Concurrent write overwritten] }
