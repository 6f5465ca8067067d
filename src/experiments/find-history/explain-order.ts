/**
 * Finds the order of operations that shows why a generated history satisfies a model. The search is exhaustive, and it
 * assumes what the generator guarantees: a few completed operations, and a different value in every write.
 */
import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";

type Access = readonly [kind: string, key: string, value: Value];

/** An operation, or a part of a transaction, that takes effect atomically. */
interface Step {
  readonly operation: Operation;
  readonly label: string;
  readonly accesses: readonly Access[];
}

type Relation = (a: Step, b: Step) => boolean;

/** Returns sentences that state the order, or undefined for a model that this module has no definition of. */
export function explainOrder(operations: readonly Operation[], model: string): string | undefined {
  const steps = operations.map((operation) => toStep(operation, operations));
  const causally = causalOrder(steps);
  switch (model) {
    case "linearizable":
    case "strict-serializable":
      return state("This order respects real time and explains every result", findOrder(steps, inRealTime));
    case "sequential":
    case "strong-session-serializable":
      return state(
        "This order keeps each process's order and explains every result",
        findOrder(steps, inProcess),
      );
    case "serializable":
    case "repeatable-read":
      return state(
        "This serial order explains every result",
        findOrder(steps, () => false),
      );
    case "snapshot-isolation":
      return explainSnapshots(steps);
    case "read-committed":
      return explainCommittedReads(steps);
    case "causal-convergence":
      return state(
        "In this order, each read returns the last write that causally precedes it, or null if none does",
        findOrder(steps, causally, causally),
      );
    case "causal-memory":
      return explainViews(steps, "respects causality", causally);
    case "pram":
      return explainViews(steps, "keeps each process's order", inProcess);
    case "monotonic-reads":
      return explainViews(
        steps,
        "keeps the order of its reads",
        (a, b) => inProcess(a, b) && !writes(a) && !writes(b),
      );
    case "read-your-writes":
      return explainViews(
        steps,
        "puts its writes before its later reads",
        (a, b) => inProcess(a, b) && writes(a) && !writes(b),
      );
    default:
      return undefined;
  }
}

function explainViews(steps: readonly Step[], rule: string, precedes: Relation): string | undefined {
  const readers = new Set(steps.filter((step) => !writes(step)).map(({ operation }) => operation.process));
  const views = [...readers]
    .toSorted((a, b) => a - b)
    .map((process) => {
      const seen = steps.filter((step) => writes(step) || step.operation.process === process);
      return state(`For p${process + 1}`, findOrder(seen, precedes));
    });
  if (views.includes(undefined)) return undefined;
  return `Each process can order all writes and its own reads in a way that ${rule}. ${views.join(" ")}`;
}

/** Splits each transaction into its snapshot and its commit. Transactions that write the same key must not overlap. */
function explainSnapshots(transactions: readonly Step[]): string | undefined {
  const starts = transactions.map((one) => ({
    ...one,
    label: `${one.label} takes its snapshot`,
    accesses: externalReads(one),
  }));
  const commits = transactions.map(toCommit);
  const conflict: Relation = (a, b) =>
    a.accesses.some(([, key]) => b.accesses.some((other) => other[1] === key));
  // The commit order of conflicting transactions is a choice, so try each order of the commits.
  for (const order of ordersOf(commits, () => true)) {
    const commitOf = (step: Step): Step => order.find(({ operation }) => operation === step.operation)!;
    const found = findOrder([...starts, ...commits], (a, b) => {
      if (!order.includes(a)) return b === commitOf(a);
      return order.indexOf(a) < order.indexOf(commitOf(b)) && conflict(a, commitOf(b));
    });
    if (found !== undefined) return state("In this order, each transaction reads from its snapshot", found);
  }
  return undefined;
}

/** Splits each transaction into its reads and its commit. */
function explainCommittedReads(transactions: readonly Step[]): string | undefined {
  const steps = transactions.flatMap((one) => [
    ...externalReads(one).map((read) => ({
      ...one,
      label: `${one.label} ${describe(read)}`,
      accesses: [read],
    })),
    toCommit(one),
  ]);
  const inTransaction: Relation = (a, b) =>
    a.operation === b.operation && steps.indexOf(a) < steps.indexOf(b);
  return state("In this order, each read returns the last committed value", findOrder(steps, inTransaction));
}

/** Returns an order that extends `precedes`, in which every read returns the last write that is visible to it. */
function findOrder(
  steps: readonly Step[],
  precedes: Relation,
  isVisible: Relation = () => true,
): Step[] | undefined {
  const [order] = ordersOf(steps, (step, placed, rest) => {
    if (rest.some((other) => precedes(other, step))) return false;
    const written = placed
      .filter((other) => isVisible(other, step))
      .flatMap(({ accesses }) => accesses.filter(isWrite));
    return externalReads(step).every(
      ([, key, value]) => value === (written.findLast((write) => write[1] === key)?.[2] ?? null),
    );
  });
  return order;
}

/** Yields the permutations in which `fits` accepts every step. */
function* ordersOf(
  steps: readonly Step[],
  fits: (step: Step, placed: readonly Step[], rest: readonly Step[]) => boolean,
  placed: Step[] = [],
): Generator<Step[]> {
  if (steps.length === 0) yield placed;
  for (const step of steps) {
    const rest = steps.filter((other) => other !== step);
    if (fits(step, placed, rest)) yield* ordersOf(rest, fits, [...placed, step]);
  }
}

const isWrite = ([kind]: Access): boolean => kind.startsWith("w");
const writes = ({ accesses }: Step): boolean => accesses.some(isWrite);
const inRealTime: Relation = (a, b) => a.operation.completeUs! < b.operation.invokeUs!;
const inProcess: Relation = ({ operation: a }, { operation: b }) =>
  a.process === b.process && a.invokeEntry < b.invokeEntry;

/** Returns the transitive closure of process order and the reads-from relation, which must be acyclic. */
function causalOrder(steps: readonly Step[]): Relation {
  const isReadBy: Relation = (a, b) =>
    externalReads(b).some(([, key, value]) =>
      a.accesses.some((one) => isWrite(one) && one[1] === key && one[2] === value),
    );
  const precedes: Relation = (a, b) =>
    steps.some((next) => (inProcess(a, next) || isReadBy(a, next)) && (next === b || precedes(next, b)));
  return precedes;
}

/** Returns the reads that do not follow the step's own write of the same key. */
function externalReads({ accesses }: Step): Access[] {
  return accesses.filter(
    (access, index) => !accesses.slice(0, index + 1).some((one) => isWrite(one) && one[1] === access[1]),
  );
}

function toStep(operation: Operation, all: readonly Operation[]): Step {
  const { process, f, key, output } = operation;
  const access = [f, key!, output] as const;
  if (f !== "txn") return { operation, label: `p${process + 1} ${describe(access)}`, accesses: [access] };
  const own = all.filter((other) => other.process === process);
  const number = own.length > 1 ? ` ${own.indexOf(operation) + 1}` : "";
  return {
    operation,
    label: `p${process + 1}'s transaction${number}`,
    accesses: output as readonly Access[],
  };
}

function toCommit({ operation, label, accesses }: Step): Step {
  return { operation, label: `${label} commits`, accesses: accesses.filter(isWrite) };
}

function describe(access: Access): string {
  return `${isWrite(access) ? "writes" : "reads"} ${access[1]} = ${toCanonicalJson(access[2])}`;
}

function state(claim: string, order: readonly Step[] | undefined): string | undefined {
  return order && `${claim}: ${order.map(({ label }) => label).join(", then ")}.`;
}
