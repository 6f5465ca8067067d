import { checkLevels, models } from "../src/checkers/index.ts";
import { toOperations, type Operation } from "../src/history/index.ts";
import { auctions, mixed, orders, posts, type MixedShape } from "./models/database-workloads.ts";
import { recordDatabase, type Load, type Workload } from "./models/database.ts";
import { cpuMs, isQuick, isServing, measure, scaled, type BenchmarkCase } from "./measure.ts";
import { searchNaively } from "./models/naive-search.ts";
import { reportFigure, reportSeconds, reportTimes } from "./row.ts";

/**
 * Benchmarks the snapshot isolation checker on register transactions. The workloads follow PolySI's evaluation (Huang
 * et al., VLDB 2023) and run on a simulated store that is either correct or occasionally faulty.
 */
const DEFAULT_SHAPE: MixedShape = { keys: 10_000, steps: 15, reads: 50, popularity: "zipfian" };
const FEW_KEYS: MixedShape = { keys: 100, steps: 5, reads: 50, popularity: "uniform" };
const NAIVE_SEARCH_SECONDS = 5;

const WORKLOADS: readonly (readonly [name: string, create: () => Workload])[] = [
  ["half reads, zipfian", () => mixed(DEFAULT_SHAPE)],
  ["half reads, uniform", () => mixed({ ...DEFAULT_SHAPE, popularity: "uniform" })],
  ["half reads, hotspot", () => mixed({ ...DEFAULT_SHAPE, popularity: "hotspot" })],
  ["nearly all reads", () => mixed({ ...DEFAULT_SHAPE, reads: 95 })],
  ["mostly blind writes", () => mixed({ ...DEFAULT_SHAPE, reads: 30 })],
  ["100 keys", () => mixed(FEW_KEYS)],
  ["long", () => mixed({ ...DEFAULT_SHAPE, steps: 40 })],
  ["TPC-C", () => orders(1)],
  ["RUBiS", () => auctions(200, 300)],
  ["Twitter", () => posts(300)],
];
const FAULTS = [undefined, "lost-update", "long-fork", "old-snapshot"] as const;

if (!isServing) reportShapes();
const speeds = await measure({
  thousand: checkCase({ transactions: 1000 }),
  thousands: checkCase({ transactions: scaled(5000) }),
  many: checkCase({ transactions: scaled(10_000) }),
  serializable: checkCase({ transactions: scaled(5000), isSerializable: true }, "serializable"),
});
const of = "transactions of 25 sessions, registers";
reportSeconds(`snapshot isolation: 1,000 ${of}`, speeds.thousand, 1);
reportSeconds(`snapshot isolation: ${scaled(5000)} ${of}`, speeds.thousands, 10);
reportSeconds(`snapshot isolation: ${scaled(10_000)} ${of}`, speeds.many, 30);
reportSeconds(`serializability: ${scaled(5000)} ${of}`, speeds.serializable, 10);

function record(load: Partial<Load>, hasClock = true): Operation[] {
  const defaults = { sessions: 25, transactions: 1000, workload: mixed(FEW_KEYS), seed: 1 };
  return toOperations(recordDatabase({ ...defaults, ...load }, hasClock));
}

function checkCase(load: Partial<Load>, level = "snapshot-isolation"): BenchmarkCase {
  const operations = record(load);
  const work = (): string => {
    const { verdict } = checkLevels(operations, models["rw-register"]!, [level]).results[level]!;
    if (verdict !== "valid") throw new Error(`${level}: ${verdict}`);
    return verdict;
  };
  return { units: 1, work };
}

/** Checks every workload on correct and faulty stores, without real-time order, and compares with a naive search. */
function reportShapes(): void {
  const times: number[] = [];
  const open: string[] = [];
  let invalid = 0;
  let plain = 0;
  for (const [name, create] of WORKLOADS) {
    for (const fault of FAULTS) {
      const load = { sessions: 20, transactions: scaled(2000), workload: create(), seed: 1, faultEvery: 100 };
      const operations = record(fault === undefined ? load : { ...load, fault }, false);
      const start = cpuMs();
      const { verdict } = checkLevels(operations, models["rw-register"]!, ["snapshot-isolation"]).results[
        "snapshot-isolation"
      ]!;
      times.push(cpuMs() - start);
      if (verdict === "unknown") open.push(`${name}, ${fault ?? "correct"}`);
      if (verdict === "invalid") invalid++;
      if (fault === undefined && naiveSearchFinishes(operations)) plain++;
    }
  }
  reportTimes(`snapshot isolation: ${times.length} histories without a clock`, times, { median: 2000 });
  reportFigure({
    what: "decided, of the same",
    value: times.length - open.length,
    unit: `of ${times.length}`,
    atLeast: times.length,
    comparison: `${invalid} invalid; plain search, ${isQuick ? 1 : NAIVE_SEARCH_SECONDS} s each: ${plain} of the ${WORKLOADS.length} correct ones`,
  });
  for (const one of open) console.log(`undecided: ${one}`);
}

function naiveSearchFinishes(operations: readonly Operation[]): boolean {
  const end = cpuMs() + (isQuick ? 1 : NAIVE_SEARCH_SECONDS) * 1000;
  return searchNaively(operations, () => cpuMs() > end) !== undefined;
}
