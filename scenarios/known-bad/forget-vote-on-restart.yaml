lightcone: 2
title: "Known bad: a vote is forgotten in a crash"
concept: consensus
summary: Two nodes vote twice in one term, so this term has two leaders.
keywords: [double vote, two leaders in one term]
# n3 and n4 elect n1, crash, and then elect n2 in the same term. Its vote request was in flight the whole time.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 300ms, bug: forget-vote-on-restart }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
faults:
  - { at: 1ms, crash: [n3, n4, n5], for: 100ms } # so that n1 and n2 become candidates first, at the same time
  - { at: 1ms, cut: [n1, n2] }
  - { at: 1ms, slow-link: [n2, [n3, n4, n5]], add: 50ms }
  - { at: 314ms, crash: [n3, n4], for: 36ms } # after their votes for n1, before n2's request arrives
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, forget-vote-on-restart] }
checks: [raft/*, raft/election-safety: invalid, raft/vote-durability: invalid]
metrics: [leaders, max-term]
claims:
  - description: A vote that was cast is not on the disk.
    expect: violated(raft/vote-durability)
  - description: Two nodes lead in the same term.
    expect: violated(raft/election-safety)
