import { OBJECT_LEVELS, weakerThan } from "../checkers/index.ts";
import { toOperations, type Operation } from "../history/index.ts";
import { createRun, parseScenario, type CheckResult, type Run } from "../scenario/index.ts";
import { assert, formatInputError, formatPercent, valueAt, valuesOf } from "../base/index.ts";
import { cellScenarioText, FAULT_SPAN_US, type MatrixFault, type MatrixStore } from "./matrix-plan.ts";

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
  /** The time to show first: the linearizability violation, or else the start of the fault. */
  readonly keyEventUs: number;
}

/** Runs one cell to completion. The scenarios are built in, so a parse error is a bug. */
export function runCell(store: MatrixStore, fault: MatrixFault, seed = "1"): MatrixCell {
  const text = cellScenarioText(store, fault);
  const parsed = parseScenario(text, `${store.id}-${fault.id}.yaml`);
  assert(parsed.ok, parsed.ok ? "" : parsed.error.map(formatInputError).join("\n"));
  const run = createRun(parsed.value, { seed });
  run.advance();
  return { ...describeRun(run), store: store.id, fault: fault.id, text, seed };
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
   * Without faults: whether a write waits for other replicas (consistency, C) or completes immediately (latency, L).
   */
  readonly otherwise: "C" | "L";
  readonly why: string;
}

/** Minimum fraction of successful operations during a partition for a store to count as available. */
const MIN_AVAILABILITY = 0.95;
/** A write with at most this multiple of the single-node latency is assumed not to wait for other replicas. */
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
    `During the partition it ${consistencyText} and answered ${formatPercent(minAvailability, 0, Math.floor)} of operations. Without faults a write took ` +
    `${Math.round(faultFree.writeP50Ms ?? 0)} ms; on a single node it took ${Math.round(singleNode.writeP50Ms ?? 0)} ms.`;
  return { partitioned, otherwise, why };
}
