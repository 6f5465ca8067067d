import { OBJECT_LEVELS, weakerThan } from "../checkers/index.ts";
import { toOperations, type Operation } from "../history/index.ts";
import { createRun, parseScenario, type CheckResult, type Run } from "../scenario/index.ts";
import { assert, formatInputError, formatAvailability, valueAt, valuesOf } from "../base/index.ts";

/** The behavior of one store under one fault. */
export interface MatrixCell {
  readonly store: string;
  readonly fault: string;
  /** The scenario text, for opening the run. */
  readonly text: string;
  readonly seed: string;
  readonly engine: string;
  readonly fingerprint: string;
  /** The verdict for each consistency model: `valid`, `invalid` or `unknown`. */
  readonly verdicts: Readonly<Record<string, string>>;
  /** The satisfied models that no other satisfied model implies. Empty if even the weakest is violated. */
  readonly strongest: readonly string[];
  /**
   * The fraction of all operations that succeeded. `availabilityDuringFault` covers only those that started during the
   * fault.
   */
  readonly availability: number;
  readonly availabilityDuringFault: number;
  readonly latencyP99Ms: number | null;
  /** The fraction of the run's requests that `latencyP99Ms` covers. */
  readonly latencyCoverage: number;
  /** Median write latency, which shows how long a store waits for other replicas. */
  readonly writeP50Ms: number | null;
  /** Number of acknowledged writes that are definitely lost at the end, or null if unknown. */
  readonly lost: number | null;
  /**
   * The time at which the UI opens this run: the time of the linearizability violation, or the start of the fault if
   * there is no violation.
   */
  readonly keyEventUs: number;
}

/** One cell of the matrix to run. `store` and `fault` are the IDs of its row and column. */
export type MatrixJob = Pick<MatrixCell, "store" | "fault" | "seed">;

/** Runs one cell to completion. The scenarios are built in, so a parse error is a bug. */
export function runCell({ store, fault, seed }: MatrixJob): MatrixCell {
  const text = cellScenarioText(byId(MATRIX_STORES, store), byId(MATRIX_FAULTS, fault));
  const parsed = parseScenario(text, `${store}-${fault}.yaml`);
  assert(parsed.ok, parsed.ok ? "" : parsed.error.map(formatInputError).join("\n"));
  const run = createRun(parsed.value, { seed });
  run.advance();
  return { ...describeRun(run), store, fault, text, seed };
}

function byId<T extends { readonly id: string }>(list: readonly T[], id: string): T {
  const found = list.find((one) => one.id === id);
  assert(found !== undefined, `unknown ID "${id}" in the experiment matrix`);
  return found;
}

function describeRun(run: Run): Omit<MatrixCell, "store" | "fault" | "text" | "seed"> {
  const { fingerprint, engine, checks, metrics, coverage } = run.result();
  const { covered, requests } = coverage["latency p99"]!;
  const verdicts = Object.fromEntries(
    checks.filter(({ name }) => isLevel(name)).map(({ name, verdict }) => [name, verdict]),
  );
  const operations = toOperations(valuesOf(run.cluster.history));
  const [fromUs, untilUs] = FAULT_SPAN_US;
  const during = operations.filter(({ invokeUs }) => invokeUs! >= fromUs && invokeUs! < untilUs);
  return {
    engine,
    fingerprint,
    verdicts,
    strongest: strongestOf(verdicts),
    availability: successFraction(operations),
    availabilityDuringFault: successFraction(during),
    latencyP99Ms: metrics["latency p99"] ?? null,
    latencyCoverage: covered / Math.max(1, requests),
    writeP50Ms: metrics["write-latency p50"] ?? null,
    lost: metrics["lost-updates"] ?? null,
    keyEventUs: violationUs(run, checks) ?? fromUs,
  };
}

/** Returns the completion time of the last operation in the linearizability violation. */
function violationUs(run: Run, checks: readonly CheckResult[]): number | undefined {
  const { witness = [] } = checks.find(({ name }) => name === "linearizable") ?? {};
  const last = witness.at(-1);
  return last === undefined ? undefined : valueAt(run.cluster.history, last)?.timeUs;
}

function isLevel(name: string): boolean {
  return OBJECT_LEVELS.some((level) => level.name === name);
}

function successFraction(operations: readonly Operation[]): number {
  const succeeded = operations.filter(({ type }) => type === "ok").length;
  return operations.length === 0 ? 0 : succeeded / operations.length;
}

/** Returns the strongest satisfied consistency models. */
export function strongestOf(verdicts: Readonly<Record<string, string>>): readonly string[] {
  const satisfied = OBJECT_LEVELS.map(({ name }) => name).filter((name) => verdicts[name] === "valid");
  const implied = new Set(satisfied.flatMap((name) => weakerThan(OBJECT_LEVELS, name)));
  return satisfied.filter((name) => !implied.has(name));
}

/** A store's CAP and PACELC classification, derived from its results under the faults of the store-by-fault matrix. */
export interface CapClassification {
  /** During a partition: whether the store stayed linearizable (C), stayed available (A), or neither. */
  readonly partitioned: "C" | "A" | "neither";
  /**
   * The "else" half of PACELC, which applies without a partition: whether a write waits for other replicas
   * (consistency, C) or completes immediately (latency, L).
   */
  readonly otherwise: "C" | "L";
  readonly why: string;
}

/** Minimum fraction of successful operations during a partition for a store to count as available. */
const MIN_AVAILABILITY = 0.95;
/**
 * A store is assumed not to wait for other replicas if its median write latency is at most this multiple of the
 * single-node store's.
 */
const MAX_LOCAL_WRITE_RATIO = 1.5;

/**
 * Classifies a store by CAP (Gilbert & Lynch 2002) and PACELC (Abadi 2012). `cells` holds the store's result for each
 * fault, in any order. `singleNode` is the fault-free result of the single-node store, which is the latency baseline.
 * Returns undefined while results are missing, and for the single-node store itself, which has no other replica to wait
 * for.
 */
export function classifyCap(
  cells: readonly MatrixCell[],
  singleNode: MatrixCell | undefined,
): CapClassification | undefined {
  const faultFree = cells.find(({ fault }) => fault === "none");
  const cellsUnderPartition = cells.filter(({ fault }) => fault === "minority" || fault === "majority");
  if (
    faultFree === undefined ||
    singleNode === undefined ||
    cellsUnderPartition.length < 2 ||
    faultFree.store === singleNode.store
  )
    return undefined;
  const isConsistent = cellsUnderPartition.every(({ verdicts }) => verdicts["linearizable"] === "valid");
  const minAvailability = Math.min(
    ...cellsUnderPartition.map(({ availabilityDuringFault }) => availabilityDuringFault),
  );
  const partitioned = isConsistent ? "C" : minAvailability >= MIN_AVAILABILITY ? "A" : "neither";
  const otherwise =
    (faultFree.writeP50Ms ?? 0) > MAX_LOCAL_WRITE_RATIO * (singleNode.writeP50Ms ?? 0) ? "C" : "L";
  const consistencyText = isConsistent ? "stayed linearizable" : "did not stay linearizable";
  const why =
    `During the partition it ${consistencyText} and answered ${formatAvailability(minAvailability, 0)} of operations. Without faults a write took ` +
    `${Math.round(faultFree.writeP50Ms ?? 0)} ms; on a single node it took ${Math.round(singleNode.writeP50Ms ?? 0)} ms.`;
  return { partitioned, otherwise, why };
}

/** A row of the matrix: a store configuration. */
interface MatrixStore {
  readonly id: string;
  readonly title: string;
  /** A short description of which replicas respond, and when. */
  readonly description: string;
  /** The scenario's `cluster.program`. `options` is its `cluster.options` as one line of YAML. */
  readonly program: string;
  readonly options: string;
  /** The target of single-node faults: the initial leader, or the first replica of a leaderless store. */
  readonly leader: string;
  /**
   * How clients choose a replica. With `leader-hint`, they send to the leader. With `sticky`, used for leaderless
   * stores, each client always sends to the same replica.
   */
  readonly target: "leader-hint" | "sticky";
}

/** A column of the matrix: a fault. */
interface MatrixFault {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  /**
   * Returns the entries of the scenario's `faults`, each as one line of YAML. `leader` is the node that single-node
   * faults target.
   */
  faults(leader: string): readonly string[];
  /** The value of the scenario's `cluster.clocks`, as YAML. */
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
    title: "Node crash",
    description: "The initial leader (or the first replica, if there is no leader) is down from 3 s to 7 s.",
    faults: (leader) => [`{ at: 3s, crash: ${leader}, for: 4s }`],
  },
  {
    id: "minority",
    title: "Minority partition",
    description:
      "Two non-leader replicas and one of the four clients are partitioned from the rest from 3 s to 7 s.",
    faults: () => ["{ at: 3s, partition: [[n1, n2, n3, c1, c2, c3], [n4, n5, c4]], for: 4s }"],
  },
  {
    id: "majority",
    title: "Majority partition",
    description:
      "Three of the four clients can reach only the first two of the five replicas from 3 s to 7 s.",
    faults: () => ["{ at: 3s, partition: [[n1, n2, c1, c2, c3], [n3, n4, n5, c4]], for: 4s }"],
  },
  {
    id: "one-way",
    title: "One-way partition",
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

/**
 * The period in which the fault is active. `availabilityDuringFault` covers only the operations that start within it.
 */
const FAULT_SPAN_US: readonly [from: number, until: number] = [3_000_000, 7_000_000];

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
  policy: { preset: failover, timeout: 250ms, deadline: 1s }
  from: 1s
  until: ${CLIENTS_UNTIL}
${faults === "" ? "" : `faults:${faults}\n`}run: { until: 12s }
checks: [${OBJECT_LEVELS.map(({ name }) => name).join(", ")}, convergence]
metrics: [operations, operations-ok, operations-info, latency p50, latency p99, write-latency p50, stale-reads, lost-updates]
`;
}

/** Returns one job for each store under each fault. */
export function matrixJobs(seed: string): MatrixJob[] {
  return MATRIX_FAULTS.flatMap((fault) =>
    MATRIX_STORES.map((store) => ({ store: store.id, fault: fault.id, seed })),
  );
}
