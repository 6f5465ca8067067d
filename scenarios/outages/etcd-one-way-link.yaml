lightcone: 2
title: "etcd: a firewalled follower keeps deposing the leader"
concept: outages
summary: A firewall cuts one follower off, but not completely. Whenever it gets through again, it forces an election.
keywords: [etcd, raft, firewall, iptables, prevote, checkquorum, disruptive server, asymmetric partition]
cluster:
  nodes: 3
  program: raft
  # The defaults of etcd 3.1, which had CheckQuorum but no PreVote.
  options: { heartbeatInterval: 100ms, electionTimeout: 1s..2s, checkQuorum: true, preVote: false, initialLeader: n1 }
network: { latency: 1ms, connections: { timeout: 5s } }
workload: { clients: 3, rate: 15/s, keys: 20 }
faults:
  # The INPUT rule for n3's peer port stays throughout.
  - { at: 5s, cut: [[n1, n2], n3], connections: dialed, for: 95s, label: Firewall rules on n3 }
  # The OUTPUT rule first drops all packets of the connections that n3 dials, and then half of them.
  - { at: 5s, cut: [n3, [n1, n2]], connections: dialed, for: 5s, label: Firewall rules on n3 }
  - { at: 10s, packet-loss: [n3, [n1, n2]], connections: dialed, probability: 50%, for: 90s, label: Firewall rules on n3 }
run: { until: 115s }
seed: 1
checks: [linearizable, raft/*]
metrics: [max-term, latency p99, availability]
pair:
  sides:
    - { name: As it happened, description: "CheckQuorum, but no PreVote" }
    - { name: With the fix, description: A follower asks before it raises its term, with: { cluster.options.preVote: true } }
  outcomes:
    - { label: Highest term, metric: max-term }
    - { label: Latency p99, metric: latency p99 }
claims:
  - description: While all of its connections are blocked, n3 raises its term, but n1 stays the leader.
    expect: "count(elected, from=1s, to=10s) == 0 and leader(at=10s) == n1 and term(n3, at=10s) > term(n1, at=10s)"
  - description: Once half of its packets pass, a new leader is elected again and again, and requests stall.
    expect: "count(elected, from=10s, to=100s) >= 5 and metric(latency p99) > 500ms"
  - description: The elections end when the firewall rules are removed.
    expect: "count(elected, from=110s) == 0 and leaders() == 1"
  - description: With PreVote, n1 leads in its first term throughout.
    with: { cluster.options.preVote: true }
    expect: "count(elected, from=1s) == 0 and leader() == n1 and metric(max-term) == 1"
view:
  figure: { kind: time-series, title: "p99 latency, including retries", series: [latency-p99], interval: 1s, annotations: [elected as Election] }
