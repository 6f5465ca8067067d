import {
  findBadKeys,
  initialForKey,
  type AnyModel,
  type BudgetOptions,
  type Initial,
  type LinearizableResult,
  type Staleness,
} from "../index.ts";
import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";

/** The number of occurrences of one kind of violation in a history. */
export interface FoundOccurrence {
  /** An anomaly's name, or `stale read`, `unwritten value`, `key not linearizable`. */
  readonly name: string;
  /**
   * A lower bound on how often the violation `name` occurs. For example, this is a number of reads for `stale read`,
   * and a number of keys for `key not linearizable`. For a transactional anomaly, it is the number of dependency cycles
   * that share no transaction.
   */
  readonly count: number;
  /**
   * The total that `count` is out of, if known: the number of reads checked for `stale read` and `unwritten value`, or
   * the number of keys decided for `key not linearizable`.
   */
  readonly of?: number;
  /** The first operation in invocation order that exhibits the violation, and the last if there are several. */
  readonly first: Operation;
  readonly last?: Operation;
}

interface ViolationContext {
  readonly operations: readonly Operation[];
  /** The staleness of each read for which it can be measured. */
  readonly measured: readonly Staleness[];
  readonly model: AnyModel;
  readonly initial: Initial;
  readonly linearization: LinearizableResult | undefined;
  readonly limits: BudgetOptions;
}

/** Step budget for counting non-linearizable keys. */
const MAX_KEY_COUNT_STEPS = 5_000_000;

/**
 * Counts three kinds of violations in a non-transactional history: stale reads, reads of unwritten values, and
 * non-linearizable keys. Other kinds are not counted, because finding each instance would take a separate search.
 */
export function countObjectViolations(context: ViolationContext): FoundOccurrence[] {
  const { operations, measured, model, initial, linearization, limits } = context;
  const stale = measured.filter(({ versions }) => versions > 0).map(({ read }) => read);
  const found = countReads("stale read", stale, measured.length);
  if (measured.length > 0) found.push(...countUnwritten(operations, initial));
  const culprit = linearization?.witness?.culprit;
  if (culprit === undefined || culprit.key === undefined) return found;
  const { keys, undecided } = findBadKeys(operations, model, { ...limits, maxSteps: MAX_KEY_COUNT_STEPS });
  if (keys.length === 0) return found;
  const of = linearization!.partitions - undecided;
  return [...found, { name: "key not linearizable", count: keys.length, of, first: culprit }];
}

function countReads(name: string, reads: readonly Operation[], of: number): FoundOccurrence[] {
  if (reads.length === 0) return [];
  const [first, last] = reads.reduce(
    ([earliest, latest], read) => [
      read.index < earliest.index ? read : earliest,
      read.index > latest.index ? read : latest,
    ],
    [reads[0]!, reads[0]!],
  );
  return [{ name, count: reads.length, of, first, last }];
}

/** Counts reads of values that no operation attempted to write to that key. */
function countUnwritten(operations: readonly Operation[], initial: Initial): FoundOccurrence[] {
  if (operations.some(({ f }) => f === "append")) return [];
  const written = new Map<string | undefined, Set<string>>();
  const initialValues = (key: string | undefined): Set<string> =>
    new Set([toCanonicalJson(initialForKey(initial, key)), "null", '""']);
  const reads: Operation[] = [];
  for (const operation of operations) {
    const { f, key, type, input } = operation;
    if (f === "read" || f === "get") {
      if (type === "ok") reads.push(operation);
      continue;
    }
    const values = written.get(key) ?? initialValues(key);
    written.set(key, values.add(toCanonicalJson(f === "cas" ? (input as readonly Value[])[1]! : input)));
  }
  const unwritten = reads.filter(
    ({ key, output }) => !(written.get(key) ?? initialValues(key)).has(toCanonicalJson(output)),
  );
  return countReads("unwritten value", unwritten, reads.length);
}
