import { withoutKeys } from "../../base/index.ts";
import type { RawScenario } from "../fuzz/fuzz-target.ts";
import { shrink, shrinkList, type Pass, type ShrinkLimits, type ShrinkResult } from "./shrink.ts";
import { mapNames, numberIn, numbersIn, removeName, stringsIn, swapNames } from "./names.ts";
import { rankOfFault, simplerFaults } from "./simpler-faults.ts";
import {
  complexityOfTimes,
  fromSketch,
  toSketch,
  withEarlierEnd,
  withRounderGaps,
  type Entry,
  type Sketch,
} from "./sketch.ts";
import type { Trial, TrialRunner } from "../fuzz/run-trial.ts";

/** Changes that may shrink a scenario, most aggressive first. */
const changes: readonly Pass<Sketch>[] = [
  withEarlierEnd,
  withFewerEntries,
  withoutReplica,
  withoutClient,
  withoutSetting,
  withSimplerEntries,
  withRounderGaps,
  withOtherNames,
  withLowerNumbers,
  withEntriesSwapped,
  withClientsSwapped,
];

/**
 * The shrink passes for scenarios. The last pass applies two changes in a row, for every possible pair from `changes`.
 * Two changes together can give a smaller failing scenario when one alone does not. Without that pass, different
 * starting points would end in different local minima.
 */
const scenarioPasses: readonly Pass<Sketch>[] = [
  ...changes,
  (sketch: Sketch) => withPinnedClient(sketch, replicasOf(sketch)),
  withTwoChanges,
].map((pass) => (sketch) => onlySmaller(sketch, pass(sketch)));

function* onlySmaller(sketch: Sketch, candidates: Iterable<Sketch>): Iterable<Sketch> {
  for (const candidate of candidates) if (isSmaller(candidate, sketch)) yield candidate;
}

function* withTwoChanges(sketch: Sketch): Iterable<Sketch> {
  for (const first of changes)
    for (const once of first(sketch)) for (const second of changes) yield* second(once);
}

function* withFewerEntries(sketch: Sketch): Iterable<Sketch> {
  for (const faults of shrinkList(sketch.faults)) yield { ...sketch, faults };
  for (const script of shrinkList(sketch.script)) yield { ...sketch, script };
}

function* withoutReplica(sketch: Sketch): Iterable<Sketch> {
  const cluster = sketch.rest["cluster"] as RawScenario | undefined;
  const nodes = cluster?.["nodes"] ?? 3;
  if (cluster === undefined || typeof nodes !== "number" || nodes === 1) return;
  for (let removed = nodes; removed >= 1; removed--) {
    const next = withNames(sketch, removeName("n", removed));
    yield withRest(next, "cluster", { nodes: nodes - 1 });
  }
}

/** Removes a client. Its operations are either removed or reassigned to another client. */
function* withoutClient(sketch: Sketch): Iterable<Sketch> {
  const workload = sketch.rest["workload"] as RawScenario | undefined;
  const clients = workload?.["clients"];
  if (typeof clients !== "number" || clients === 1) return;
  for (let removed = clients; removed >= 1; removed--) {
    const rename = removeName("c", removed);
    yield withRest(withNames(sketch, rename), "workload", { clients: clients - 1 });
    for (let recipient = 1; recipient <= clients; recipient++) {
      if (recipient === removed) continue;
      const inherited = {
        ...sketch,
        script: sketch.script.map((entry) => reassignClient(entry, removed, recipient)),
      };
      yield withRest(withNames(inherited, rename), "workload", { clients: clients - 1 });
    }
  }
}

function reassignClient(entry: Entry, removed: number, recipient: number): Entry {
  const { client } = entry.action;
  return client === `c${removed}`
    ? { ...entry, action: { ...entry.action, client: `c${recipient}` } }
    : entry;
}

/** Paths of the maps whose keys can be removed to restore their defaults. */
const OPTIONAL: readonly (readonly string[])[] = [
  ["network"],
  ["cluster", "disk"],
  ["workload"],
  ["workload", "overrides"],
  ["workload", "overrides", "*"],
  ["run"],
];

function* withoutSetting(sketch: Sketch): Iterable<Sketch> {
  const { rest } = sketch;
  if ("network" in rest) yield { ...sketch, rest: withoutKeys(rest, ["network"]) };
  if ("seed" in rest) yield { ...sketch, rest: withoutKeys(rest, ["seed"]) };
  for (const path of OPTIONAL) for (const one of withoutKeyAt(rest, path)) yield { ...sketch, rest: one };
}

/** Yields copies of `data` without one key of the map at `path`. `*` matches any key. */
function* withoutKeyAt(data: RawScenario, path: readonly string[]): Iterable<RawScenario> {
  const [key, ...further] = path;
  if (key === undefined) {
    for (const name of Object.keys(data)) yield withoutKeys(data, [name]);
    return;
  }
  for (const name of key === "*" ? Object.keys(data) : [key]) {
    const inner = data[name];
    if (typeof inner !== "object" || inner === null || Array.isArray(inner)) continue;
    for (const one of withoutKeyAt(inner as RawScenario, further))
      yield Object.keys(one).length === 0 ? withoutKeys(data, [name]) : { ...data, [name]: one };
  }
}

function* withSimplerEntries(sketch: Sketch): Iterable<Sketch> {
  const replicas = replicasOf(sketch);
  for (const [index, fault] of sketch.faults.entries())
    for (const action of simplerFaults(fault.action, replicas))
      yield { ...sketch, faults: sketch.faults.with(index, { ...fault, action }) };
  for (const [index, step] of sketch.script.entries())
    for (const what of simplerOperations(step.action))
      yield { ...sketch, script: sketch.script.with(index, { ...step, action: what }) };
}

/** Swaps the actions of two faults or two operations, keeping their times. */
function* withEntriesSwapped(sketch: Sketch): Iterable<Sketch> {
  const { faults, script } = sketch;
  for (const swappedFaults of withPairsSwapped(faults)) yield { ...sketch, faults: swappedFaults };
  for (const swappedSteps of withPairsSwapped(script)) yield { ...sketch, script: swappedSteps };
}

function* withPairsSwapped(list: readonly Entry[]): Iterable<readonly Entry[]> {
  for (const [index, entry] of list.entries())
    for (const [before, other] of list.slice(0, index).entries())
      yield list
        .with(index, { ...entry, action: other.action })
        .with(before, { ...other, action: entry.action });
}

/**
 * Swaps node, client and key names, and merges keys. The goal is a scenario that uses `n1` rather than `n2`, `c1`
 * rather than `c2`, and `x` rather than `y` or `z`.
 */
function* withOtherNames(sketch: Sketch): Iterable<Sketch> {
  const used = Array.from(new Set(stringsIn([sketch.rest, sketch.faults, sketch.script])));
  for (const letter of ["n", "c"]) {
    const highest = used.reduce((top, name) => Math.max(top, numberIn(name, letter) ?? 0), 0);
    for (let other = 2; other <= highest; other++)
      for (let one = 1; one < other; one++)
        yield withNames(sketch, swapNames(`${letter}${one}`, `${letter}${other}`));
  }
  for (const [one, other] of [
    ["x", "y"],
    ["x", "z"],
    ["y", "z"],
  ] as const) {
    yield withNames(sketch, swapNames(one, other));
    yield withNames(sketch, (name) => (name === other ? one : name));
  }
}

/**
 * Yields variants with smaller numbers, which are easier to read. Each variant makes one of these changes:
 *
 * - It replaces the seed with a lower one. Only the seeds 2 to 19 are tried.
 * - It renumbers one written value, so that the script eventually writes 1, 2, 3 in that order.
 */
function* withLowerNumbers(sketch: Sketch): Iterable<Sketch> {
  const seed = Number(sketch.rest["seed"] ?? 1);
  for (let lower = 2; lower < Math.min(seed, 20); lower++)
    yield { ...sketch, rest: { ...sketch.rest, seed: lower } };
  const values = new Set(sketch.script.flatMap(({ action }) => numbersIn(action)));
  for (const [index, value] of Array.from(values).entries()) {
    if (value === index + 1) continue;
    const script = sketch.script.map((entry) => ({
      ...entry,
      action: swapNumbers(entry.action, value, index + 1) as RawScenario,
    }));
    yield { ...sketch, script };
  }
}

/** Swaps two numbers throughout a value. */
function swapNumbers(value: unknown, one: number, other: number): unknown {
  if (typeof value === "number") return value === one ? other : value === other ? one : value;
  if (Array.isArray(value)) return value.map((item) => swapNumbers(item, one, other));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, swapNumbers(part, one, other)]));
}

function withNames(sketch: Sketch, nameOf: (name: string) => string | undefined): Sketch {
  const entries = (list: readonly Entry[]): Entry[] =>
    list.flatMap((entry) => {
      const action = mapNames(entry.action, nameOf) as RawScenario | undefined;
      return action === undefined || Object.keys(action).length < Object.keys(entry.action).length
        ? []
        : [{ ...entry, action }];
    });
  const rest = (mapNames(sketch.rest, nameOf) ?? {}) as RawScenario;
  return { ...sketch, rest, faults: entries(sketch.faults), script: entries(sketch.script) };
}

function withRest(sketch: Sketch, key: string, change: RawScenario): Sketch {
  const section = { ...(sketch.rest[key] as RawScenario), ...change };
  return { ...sketch, rest: { ...sketch.rest, [key]: section } };
}

function replicasOf({ rest }: Sketch): readonly string[] {
  const { nodes = 3 } = (rest["cluster"] ?? {}) as { readonly nodes?: number | readonly string[] };
  return typeof nodes === "number" ? Array.from({ length: nodes }, (_, index) => `n${index + 1}`) : nodes;
}

/** Yields replacements for an operation: a simpler kind or a simpler transaction. */
function* simplerOperations({ client, ...what }: RawScenario): Iterable<RawScenario> {
  for (const one of simplerForms(what)) yield { client, ...one };
}

function* simplerForms(action: RawScenario): Iterable<RawScenario> {
  const [f, value] = Object.entries(action)[0] as [string, string | readonly unknown[]];
  if (f === "txn") {
    yield* simplerTransactions(value as readonly MicroOperation[]);
    return;
  }
  const key = Array.isArray(value) ? (value as readonly unknown[])[0] : value;
  if (f !== "read") yield { read: key };
  if (f === "cas") yield { write: [key, value[2]] };
}

type MicroOperation = readonly [f: string, key: string, value?: unknown];

/**
 * Yields simpler variants of a transaction:
 *
 * - With fewer steps.
 * - With a write replaced by a read.
 * - With a step replaced by another write to a key that the transaction already writes. The violation may then occur
 *   without some of the other steps, which a later pass can remove.
 */
function* simplerTransactions(steps: readonly MicroOperation[]): Iterable<RawScenario> {
  for (const some of shrinkList(steps)) if (some.length > 0) yield { txn: some };
  for (const [index, [f, key]] of steps.entries())
    if (f !== "r") yield { txn: steps.with(index, ["r", key]) };
  const uniqueValue = 1_000 + Math.max(0, ...numbersIn(steps));
  for (const [f, key] of steps.filter((step) => step[0] !== "r"))
    for (const index of steps.keys()) yield { txn: steps.with(index, [f, key, uniqueValue]) };
}

/**
 * Tries to replace faults with a simpler cause of the same violation. For example, a stale read that needed a fault may
 * also occur if the read simply goes to a different replica.
 *
 * Each variant removes some or all faults, and moves one operation to a new client that always calls one fixed replica.
 * The first replica is never chosen, because scripted operations already go there by default.
 */
function* withPinnedClient(sketch: Sketch, replicas: readonly string[]): Iterable<Sketch> {
  const workload = sketch.rest["workload"] as RawScenario | undefined;
  const clients = workload?.["clients"] ?? 1;
  if (workload === undefined || typeof clients !== "number" || sketch.faults.length === 0) return;
  const client = `c${clients + 1}`;
  for (const faults of shrinkList(sketch.faults))
    for (const [index, entry] of sketch.script.entries())
      for (const target of replicas.slice(1)) {
        const overrides = { ...(workload["overrides"] as RawScenario | undefined), [client]: { target } };
        const rest = { ...sketch.rest, workload: { ...workload, clients: clients + 1, overrides } };
        const script = sketch.script.with(index, { ...entry, action: { ...entry.action, client } });
        yield { ...sketch, rest, faults, script };
      }
}

/**
 * Yields variants in which two clients exchange names, such as `c1` and `c2`. This lets two scenarios that differ only
 * in their client names shrink to the same text.
 *
 * For the same reason, each variant's simultaneous operations are sorted by client, and its values are renumbered in
 * order of use.
 */
function* withClientsSwapped(sketch: Sketch): Iterable<Sketch> {
  const { clients = 1 } = (sketch.rest["workload"] ?? {}) as { readonly clients?: unknown };
  if (typeof clients !== "number") return;
  for (let other = 2; other <= clients; other++)
    for (let one = 1; one < other; one++) {
      const nameOf = swapNames(`c${one}`, `c${other}`);
      const script = sketch.script.map((entry) => ({
        ...entry,
        action: mapNames(entry.action, nameOf) as RawScenario,
      }));
      yield {
        ...sketch,
        rest: mapNames(sketch.rest, nameOf) as RawScenario,
        script: normalizeScript(script),
      };
    }
}

function normalizeScript(script: readonly Entry[]): readonly Entry[] {
  const rank = ({ action }: Entry): number => numberIn(action["client"] as string, "c") ?? 0;
  const sorted = script.toSorted((a, b) => a.atUs - b.atUs || rank(a) - rank(b));
  const values = Array.from(new Set(sorted.flatMap(({ action }) => numbersIn(action))));
  return sorted.map((entry) => ({ ...entry, action: renumber(entry.action, values) as RawScenario }));
}

function renumber(value: unknown, values: readonly number[]): unknown {
  if (typeof value === "number") return values.indexOf(value) + 1;
  if (Array.isArray(value)) return value.map((item) => renumber(item, values));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, renumber(part, values)]));
}

/**
 * Searches for the smallest scenario that still shows a violation, such as one with fewer faults, operations and nodes
 * (see `isSmaller`).
 *
 * `data` must be written as a regression test that expects the violation, as in `linearizable: invalid`. Shrinking
 * keeps a candidate if that test still passes, so the verdict `valid` here means "still reproduces the violation".
 *
 * @param accepts - A filter for candidates. A candidate for which it returns false is discarded without being run.
 */
export function shrinkScenario(
  data: RawScenario,
  runner: TrialRunner,
  limits: ShrinkLimits = {},
  accepts: (candidate: RawScenario) => boolean = () => true,
  onSmaller?: (smaller: RawScenario, trial: Trial) => void,
): ShrinkResult<RawScenario> {
  const { value, ...rest } = shrink(
    toSketch(data),
    (candidate) => {
      const smaller = fromSketch(candidate);
      const trial = accepts(smaller) ? runner.run(smaller) : undefined;
      if (trial?.result.verdict !== "valid") return false;
      onSmaller?.(smaller, trial);
      return true;
    },
    scenarioPasses,
    limits,
  );
  return { value: fromSketch(value), ...rest };
}

/**
 * Returns whether `one` is a smaller scenario than `other`. The order is total and compares, in turn:
 *
 * 1. The numbers of faults, operations, nodes, clients and settings.
 * 2. The simplicity of the faults and operations.
 * 3. The roundness of the times and the size of the values.
 * 4. The seed and the text, to break ties.
 */
export function isSmaller(one: Sketch, other: Sketch): boolean {
  const [a, b] = [sizesOf(one), sizesOf(other)];
  const at = a.findIndex((size, index) => size !== b[index]);
  return at < 0 ? textOf(one) < textOf(other) : a[at]! < b[at]!;
}

function sizesOf(sketch: Sketch): readonly number[] {
  const { rest, faults, script } = sketch;
  const cluster = (rest["cluster"] ?? {}) as RawScenario;
  const workload = (rest["workload"] ?? {}) as RawScenario;
  return [
    faults.length,
    script.length,
    countOf(cluster["nodes"] ?? 3),
    countOf(workload["clients"] ?? 1),
    stringsIn(rest).length,
    faults.reduce((sum, { action }) => sum + rankOfFault(action), 0),
    stringsIn(faults.map(({ action }) => action)).length,
    stringsIn(script.map(({ action }) => action)).length,
    complexityOfTimes(sketch),
    numbersIn(script.map(({ action }) => action)).reduce((sum, number) => sum + number, 0),
  ];
}

function countOf(countOrNames: unknown): number {
  return typeof countOrNames === "number" ? countOrNames : (countOrNames as readonly unknown[]).length;
}

function textOf({ faults, script, rest }: Sketch): string {
  const { seed = 1, ...others } = rest;
  return `${String(seed).padStart(9)}${JSON.stringify([faults, script, others])}`;
}
