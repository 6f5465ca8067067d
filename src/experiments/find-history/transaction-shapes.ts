/** A read or write within a transaction. A read of null returns the initial value. */
export type MicroOperation = readonly [f: "r" | "w", key: string, value: number | null];

/** Transactions in time order, each with its process. */
export type TransactionShape = readonly {
  readonly process: number;
  readonly steps: readonly MicroOperation[];
}[];

const KEYS = ["x", "y"];
const MAX_TRANSACTIONS = 4;

type Step = readonly [f: "r" | "w", key: string];

/** The possible steps of a transaction, in order. Each occurs at most once. */
const STEPS: readonly Step[] = (["r", "w"] as const).flatMap((f) => KEYS.map((key): Step => [f, key]));

type Skeleton = readonly { readonly process: number; readonly steps: readonly Step[] }[];

/**
 * Enumerates all histories of at most four transactions with `size` reads and writes in total on at most two keys.
 * Histories with fewer transactions come first.
 *
 * A transaction reads each key at most once, then writes each key at most once. The nth write writes n. A transaction
 * runs on the previous transaction's process or on a new one. A read returns null or a value that another transaction
 * writes.
 */
export function* transactionShapesOf(size: number): Generator<TransactionShape> {
  for (let transactions = 1; transactions <= Math.min(size, MAX_TRANSACTIONS); transactions++)
    for (const skeleton of skeletonsOf(size, transactions, [])) yield* withReadValues(skeleton);
}

/** Extends `prefix` with `transactions` more transactions that have `remainingSteps` steps in total. */
function* skeletonsOf(remainingSteps: number, transactions: number, prefix: Skeleton): Generator<Skeleton> {
  if (transactions === 0) {
    if (remainingSteps === 0 && prefix.some(({ steps }) => steps.some(([f]) => f === "r"))) yield prefix;
    return;
  }
  for (const steps of transactionsOf(remainingSteps - transactions + 1)) {
    if (prefix.length === 0 && steps[0]![1] !== KEYS[0]) continue;
    const last = prefix.at(-1)?.process ?? -1;
    const processes = last < 0 ? [0] : [last + 1, last];
    for (const process of processes)
      yield* skeletonsOf(remainingSteps - steps.length, transactions - 1, [...prefix, { process, steps }]);
  }
}

/** Enumerates all transactions of at most `maxSteps` steps. */
function* transactionsOf(maxSteps: number): Generator<Skeleton[number]["steps"]> {
  for (let chosen = 1; chosen < 1 << STEPS.length; chosen++) {
    const steps = STEPS.filter((_, index) => (chosen & (1 << index)) !== 0);
    if (steps.length <= maxSteps) yield steps;
  }
}

function* withReadValues(skeleton: Skeleton): Generator<TransactionShape> {
  let written = 0;
  const numbered = skeleton.map(({ process, steps }) => ({
    process,
    steps: steps.map(([f, key]): MicroOperation => [f, key, f === "w" ? ++written : null]),
  }));
  yield* fill(numbered, 0, 0);
}

/**
 * Yields a copy of the history `shape` for each combination of values that its remaining reads could return. The
 * remaining reads start at index `step` of the transaction at index `at`.
 */
function* fill(shape: TransactionShape, at: number, step: number): Generator<TransactionShape> {
  const transaction = shape[at];
  if (transaction === undefined) {
    yield shape;
    return;
  }
  const micro = transaction.steps[step];
  if (micro === undefined) {
    yield* fill(shape, at + 1, 0);
    return;
  }
  yield* fill(shape, at, step + 1);
  const [f, key] = micro;
  if (f === "w") return;
  for (const value of writtenElsewhere(shape, at, key)) {
    const steps = transaction.steps.with(step, ["r", key, value]);
    yield* fill(shape.with(at, { ...transaction, steps }), at, step + 1);
  }
}

function writtenElsewhere(shape: TransactionShape, at: number, key: string): number[] {
  return shape.flatMap(({ steps }, index) =>
    index === at ? [] : steps.flatMap(([f, other, value]) => (f === "w" && other === key ? [value!] : [])),
  );
}
