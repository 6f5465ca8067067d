import {
  checkLevels,
  checkLinearizable,
  measureStaleness,
  models,
  OBJECT_LEVELS,
} from "../src/checkers/index.ts";
import { readHistory, toOperations, type HistoryEntry } from "../src/history/index.ts";
import { createModelWorkloads } from "../test/checkers/model-workloads.ts";
import { createDraw, randomHistory, type Shape } from "../test/checkers/random-history.ts";
import { listLabeledHistories, readCorpusFile } from "../test/setup/corpora.ts";
import { cpuMs, isServing, measure, type BenchmarkCase } from "./measure.ts";
import { elleWorkload } from "./models/elle-workload.ts";
import { manyOperations } from "./models/many-operations.ts";
import { laggingHistory, failedCasHistory } from "./models/growing-histories.ts";
import { reportFigure, reportMissing, reportSeconds, formatFigure } from "./row.ts";

/**
 * Seeded synthetic substitutes for the labeled histories. Clients call a correct object, and half of the small
 * histories have corrupted responses. The timing covers pairing entries and checking, but not parsing.
 */
const etcdLike = Array.from({ length: 102 }, (_, index) =>
  history("cas-register", "few values", index, {
    operations: 84,
    processes: 5,
    keys: 0,
    info: 8,
    fail: 2,
    corrupted: index % 2,
  }),
);
const kvLike = history("kv", "unique values", 1, {
  operations: 1700,
  processes: 50,
  keys: 10,
  info: 0,
  fail: 0,
  corrupted: 0,
});
const uniqueRegister = history("register", "unique values", 2, {
  operations: 100_000,
  processes: 10,
  keys: 0,
  info: 0,
  fail: 0,
  corrupted: 0,
});

const tenClients = history("kv", "unique values", 3, {
  operations: 10_000,
  processes: 10,
  keys: 10,
  info: 0,
  fail: 0,
  corrupted: 0,
});
/** Has stale reads late in the history. The strong levels fail, so no weaker level can be derived from them. */
const tenClientsStale = withStaleReads(tenClients);

const labeled = readLabeled();

const speeds = await measure({
  etcd: check("cas-register", etcdLike),
  kv: check("kv", [kvLike]),
  register: check("register", [uniqueRegister]),
  all: checkAll("kv", tenClients),
  alone: checkEach("kv", tenClients),
  stale: checkAll("kv", tenClientsStale),
  labeled: { units: 1, work: () => labeled.map(checkLabeled) },
});

// Porcupine (Go, one thread) takes 0.49 s and 0.19 s on the real histories that the first two cases imitate.
reportSeconds("checker: 102 etcd-like histories of 84 operations", speeds.etcd, 0.3);
reportSeconds("checker: kv, 1,700 operations of 50 clients", speeds.kv, 0.2);
reportSeconds("checker: register, 100,000 operations, unique writes", speeds.register, 1);
reportSeconds("levels: kv, 10,000 operations of 10 clients, all", speeds.all, 5);
reportSeconds("levels: the same, each checked independently", speeds.alone, 5);
reportSeconds("levels: the same with stale reads, all, with witnesses", speeds.stale, 5);
if (labeled.length > 0)
  reportSeconds(`checker: ${labeled.length} labeled histories, to linearizability`, speeds.labeled, 0.3);
else reportMissing("checker: labeled histories", "LIGHTCONE_CORPORA is not set (see docs/testing.md)");
reportMany();
await reportTransactions();
await reportGrowth();

/**
 * Checks a million operations against all levels, once per case. The baseline is an unoptimized linearizability search
 * on 10,000 operations.
 */
function reportMany(): void {
  if (isServing) return;
  const many = { operations: 1_000_000, processes: 10, readEvery: 2, staleEvery: 0 };
  const registers = { ...many, keys: 1 };
  const sets = { ...many, keys: 10_000 };
  const large = { operations: 101_000, processes: 100, keys: 1, readEvery: 101, staleEvery: 20 };
  const { decide: _, narrow: __, ...plain } = models["register"]!;
  const few = manyOperations("register", { ...registers, operations: 10_000 });
  const plainSeconds = secondsOf(() => checkLinearizable(few, plain));
  const comparison = `10,000 to linearizability by search alone: ${formatFigure(plainSeconds)} s`;
  for (const [what, kind, shape] of [
    ["levels: register, 1,000,000 operations, all", "register", registers],
    ["levels: the same with stale reads", "register", { ...registers, staleEvery: 100 }],
    ["levels: sets, 1,000,000 operations on 10,000 keys, all", "set", sets],
    ["levels: the same with stale reads", "set", { ...sets, staleEvery: 100 }],
    ["levels: a set read 1,000 times, up to 100,000 elements", "set", large],
  ] as const) {
    const operations = manyOperations(kind, shape);
    const expected = shape.staleEvery === 0 ? "valid" : "invalid";
    const value = secondsOf(() => {
      const { verdict } = checkLevels(operations, models[kind]!, "all").results["linearizable"]!;
      if (verdict !== expected) throw new Error(`${what}: ${verdict}`);
    });
    reportFigure({ what, value, unit: "s", atMost: 30, comparison });
  }
}

function secondsOf(work: () => unknown): number {
  const start = cpuMs();
  work();
  return (cpuMs() - start) / 1000;
}

/** Guards against quadratic behavior by comparing each history with one a tenth of its size. */
async function reportGrowth(): Promise<void> {
  const sequential = (entries: readonly HistoryEntry[]): BenchmarkCase => ({
    units: 1,
    work: () => checkLevels(toOperations(entries), models["cas-register"]!, ["sequential"]),
  });
  const staleness = (entries: readonly HistoryEntry[]): BenchmarkCase => {
    const operations = toOperations(entries);
    return { units: 1, work: () => measureStaleness(operations) };
  };
  const grown = await measure({
    refused: sequential(failedCasHistory(100_000)),
    refusedTenth: sequential(failedCasHistory(10_000)),
    lagging: staleness(laggingHistory(40_000)),
    laggingTenth: staleness(laggingHistory(4_000)),
  });
  const rows = [
    ["levels: 100,000 refused cas, to sequential", grown.refused, grown.refusedTenth, 2],
    ["staleness: 40,000 writes and a lagging reader", grown.lagging, grown.laggingTenth, 0.2],
  ] as const;
  for (const [what, large, small, atMost] of rows) {
    const comparison = `a tenth: ${formatFigure(1 / small.perSecond)} s`;
    reportFigure({ what, value: 1 / large.perSecond, unit: "s", atMost, comparison });
  }
}

function history(model: string, about: string, seed: number, shape: Shape): HistoryEntry[] {
  const kind = createModelWorkloads().find((one) => one.model === model && one.about === about)!;
  return randomHistory(kind, shape, createDraw(seed));
}

function check(model: string, histories: readonly (readonly HistoryEntry[])[]): BenchmarkCase {
  const work = (): string[] =>
    histories.map((entries) => {
      const { verdict } = checkLinearizable(toOperations(entries), models[model]!);
      if (verdict === "unknown") throw new Error(`${model}: unknown`);
      return verdict;
    });
  return { units: 1, work };
}

/** Makes about one read per 200 entries in the second half return a value that its process read earlier. */
function withStaleReads(entries: readonly HistoryEntry[]): HistoryEntry[] {
  const found = new Map<string, HistoryEntry["value"][]>();
  return entries.map((entry, index) => {
    if (entry.type !== "ok" || entry.f !== "get") return entry;
    const name = `${entry.process} ${entry.key}`;
    const seen = found.get(name) ?? [];
    found.set(name, [...seen.slice(-3), entry.value]);
    const isStale = index > entries.length / 2 && index % 200 < 2 && seen.length > 0;
    return isStale ? { ...entry, value: seen[0]! } : entry;
  });
}

function checkAll(model: string, entries: readonly HistoryEntry[]): BenchmarkCase {
  return { units: 1, work: () => checkLevels(toOperations(entries), models[model]!, "all") };
}

function checkEach(model: string, entries: readonly HistoryEntry[]): BenchmarkCase {
  const operations = toOperations(entries);
  const work = (): object[] =>
    OBJECT_LEVELS.map(({ name }) => checkLevels(operations, models[model]!, [name]));
  return { units: 1, work };
}

interface Labeled {
  readonly entries: readonly HistoryEntry[];
  readonly model: string;
  readonly verdict: string;
}

function readLabeled(): Labeled[] {
  return listLabeledHistories().map(({ file, model, verdict }) => {
    const read = readHistory(readCorpusFile(file), file);
    if (!read.ok) throw new Error(`${file} cannot be read`);
    return { entries: read.value, model, verdict };
  });
}

function checkLabeled({ entries, model, verdict }: Labeled): string {
  const found = checkLinearizable(toOperations(entries), models[model]!).verdict;
  if (found !== verdict) throw new Error(`${model}: ${found} instead of ${verdict}`);
  return found;
}

/** Measures checking an Elle-style workload from a strictly serializable store. */
function transactions(write: "append" | "w", count: number): BenchmarkCase {
  const entries = elleWorkload(write, count, 3);
  const model = models[write === "append" ? "list-append" : "rw-register"]!;
  const work = (): string => {
    const { verdict } = checkLevels(toOperations(entries), model, ["strict-serializable"]).results[
      "strict-serializable"
    ]!;
    if (verdict !== "valid") throw new Error(`${model.name}: ${verdict}`);
    return verdict;
  };
  return { units: 1, work };
}

async function reportTransactions(): Promise<void> {
  const measured = await measure({
    lists: transactions("append", 100_000),
    registers: transactions("w", 10_000),
  });
  const what = "to strict serializability";
  reportSeconds(`checker: list-append, 100,000 transactions, ${what}`, measured.lists, 5);
  reportSeconds(`checker: rw-register, 10,000 transactions, ${what}`, measured.registers, 5);
}
