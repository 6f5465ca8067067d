import { OBJECT_LEVELS } from "../checkers/index.ts";

/** A row of the matrix: a store configuration. */
export interface MatrixStore {
  readonly id: string;
  readonly title: string;
  /** A short description of which replicas respond, and when. */
  readonly description: string;
  /** The scenario's `cluster.program`. `options` is its `cluster.options` as one line of YAML. */
  readonly program: string;
  readonly options: string;
  /** The target of single-node faults: the initial leader, or the first replica of a leaderless store. */
  readonly leader: string;
  /** How clients choose a replica: the leader, or a fixed replica each in a leaderless store. */
  readonly target: "leader-hint" | "sticky";
}

/** A column of the matrix: a fault. */
export interface MatrixFault {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  /**
   * Returns the entries of the scenario's `faults`, each as one line of YAML. `leader` is the node that single-node
   * faults target. The next field, `clocks`, is the scenario's `cluster.clocks`.
   */
  faults(lead: string): readonly string[];
  readonly clocks?: string;
}

/** The stores to compare. Each runs on five nodes. */
export const MATRIX_STORES: readonly MatrixStore[] = [
  row("single-node", "Single node", "one copy, no backup", "single-node", "{}", "leader-hint"),
  row(
    "async",
    "Primary–backup, asynchronous",
    "the primary responds, then backups replicate; failover without fencing",
    "primary-backup",
    "{ mode: async, fencing: false }",
    "leader-hint",
  ),
  row(
    "semi-sync",
    "Primary–backup, fenced",
    "two backups acknowledge each write; failover is fenced",
    "primary-backup",
    "{ mode: semi-sync, fencing: true }",
    "leader-hint",
  ),
  row(
    "chain",
    "Chain replication",
    "a master and four servers: writes go down the chain, the tail responds",
    "chain",
    "{}",
    "leader-hint",
    "n2",
  ),
  row("raft", "Raft", "a majority agrees on one log", "raft", "{ initialLeader: n1 }", "leader-hint"),
  row(
    "multi-paxos",
    "Multi-Paxos",
    "a majority agrees slot by slot",
    "multi-paxos",
    "{ initialLeader: n1 }",
    "leader-hint",
  ),
  row("abd", "ABD", "queries a majority, then updates a majority; no leader", "abd", "{}", "sticky"),
  row(
    "quorum-strict",
    "Quorum R=2 W=2 of 3",
    "overlapping quorums, the last write wins",
    "quorum",
    "{ n: 3, r: 2, w: 2 }",
    "sticky",
  ),
  row(
    "quorum-sloppy",
    "Quorum R=1 W=1 of 3, sloppy",
    "any reachable replica responds, including fallback replicas",
    "quorum",
    "{ n: 3, r: 1, w: 1, sloppy: true, hintedHandoff: true, antiEntropyInterval: 500ms }",
    "sticky",
  ),
  row(
    "causal",
    "Causal",
    "any replica responds; writes wait for their dependencies",
    "causal",
    "{}",
    "sticky",
  ),
  row(
    "multi-leader",
    "Multi-leader, last write wins",
    "any replica responds; timestamps resolve write conflicts",
    "multi-leader",
    "{ crdt: lww-register, clock: physical }",
    "sticky",
  ),
];

export const MATRIX_FAULTS: readonly MatrixFault[] = [
  { id: "none", title: "No fault", description: "No fault is injected.", faults: () => [] },
  {
    id: "crash",
    title: "Crash of one",
    description: "The initial leader (or the first replica, if there is no leader) is down from 3 s to 7 s.",
    faults: (leader) => [`{ at: 3s, crash: ${leader}, for: 4s }`],
  },
  {
    id: "minority",
    title: "Minority cut off",
    description:
      "Two non-leader replicas and one of the four clients are partitioned from the rest from 3 s to 7 s.",
    faults: () => ["{ at: 3s, partition: [[n1, n2, n3, c1, c2, c3], [n4, n5, c4]], for: 4s }"],
  },
  {
    id: "majority",
    title: "Majority cut off",
    description:
      "Three of the four clients can reach only the first two of the five replicas from 3 s to 7 s.",
    faults: () => ["{ at: 3s, partition: [[n1, n2, c1, c2, c3], [n3, n4, n5, c4]], for: 4s }"],
  },
  {
    id: "one-way",
    title: "One-way cut",
    description:
      "From 3 s to 7 s, messages from the leader (or the first replica) to the other replicas are dropped; it still receives theirs.",
    faults: (leader) => {
      const others = ["n1", "n2", "n3", "n4", "n5"].filter((name) => name !== leader);
      return [`{ at: 3s, cut: { from: ${leader}, to: [${others.join(", ")}] }, for: 4s }`];
    },
  },
  {
    id: "slow",
    title: "Slow replica",
    description: "From 3 s to 7 s everything that the second replica sends takes 100 ms longer.",
    faults: () => ["{ at: 3s, slow-link: [n2, all], add: 100ms, for: 4s }"],
  },
  {
    id: "skew",
    title: "Clock skew",
    description: "The second replica's clock is 400 ms ahead from the start.",
    faults: () => [],
    clocks: "{ n2: { offset: 400ms } }",
  },
];

function row(
  id: string,
  title: string,
  description: string,
  program: string,
  options: string,
  target: MatrixStore["target"],
  leader = "n1",
): MatrixStore {
  return { id, title, description, program, options, target, leader };
}

/** The fault window. Operations that start within it are counted separately. */
export const FAULT_SPAN_US: readonly [from: number, until: number] = [3_000_000, 7_000_000];

/** Clients stop early enough for the replicas to converge before the end of the run. */
const CLIENTS_UNTIL = "8500ms";

/** Returns the scenario of one cell as YAML. */
export function cellScenarioText(store: MatrixStore, fault: MatrixFault): string {
  const clocks = fault.clocks === undefined ? "" : `, clocks: ${fault.clocks}`;
  const faults = fault
    .faults(store.leader)
    .map((entry) => `\n  - ${entry}`)
    .join("");
  return `lightcone: 2
title: "${store.title}: ${fault.title.toLowerCase()}"
concept: consistency
summary: "${fault.description}"
cluster: { nodes: 5, program: ${store.program}, options: ${store.options}, disk: { fsyncLatency: 1ms }${clocks} }
network: { latency: "lognormal(5ms, 0.4)" }
workload:
  clients: 4
  rate: 80/s
  mix: { read: 60, write: 40 }
  keys: 24
  keyDistribution: zipf(1)
  target: ${store.target}
  timeout: 250ms
  deadline: 1s
  from: 1s
  until: ${CLIENTS_UNTIL}
${faults === "" ? "" : `faults:${faults}\n`}run: { until: 12s }
checks: [${OBJECT_LEVELS.map(({ name }) => name).join(", ")}, convergence]
metrics: [operations, operations-ok, operations-info, latency p50, latency p99, write-latency p50, stale-reads, lost-updates]
`;
}
