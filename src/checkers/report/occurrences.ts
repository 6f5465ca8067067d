import { initialForKey, type Initial, type Staleness } from "../index.ts";
import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import type { CheckOutcome } from "./run-checks.ts";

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

/** The successful reads of a history. Only those of `CheckOutcome.suspects` are examined one by one. */
export interface Reads {
  /** The staleness of each examined read for which it can be measured. */
  readonly measured: readonly Staleness[];
  /** The number of reads that were not examined, all of which returned the latest value. */
  readonly fresh: number;
}

/**
 * Counts three kinds of violations in a non-transactional history: stale reads, reads of unwritten values, and
 * non-linearizable keys. Other kinds are not counted, because finding each instance would take a separate search.
 */
export function countObjectViolations(
  { suspects, linearization, badKeys }: CheckOutcome,
  { measured, fresh }: Reads,
  initial: Initial,
): FoundOccurrence[] {
  const stale = measured.filter(({ versions }) => versions > 0).map(({ read }) => read);
  const found = countReads("stale read", stale, measured.length + fresh);
  if (measured.length + fresh > 0) found.push(...countUnwritten(suspects, initial, fresh));
  if (badKeys === undefined || badKeys.keys.length === 0) return found;
  const { partitions, witness } = linearization!;
  const of = partitions - badKeys.undecided.length;
  return [
    ...found,
    { name: "key not linearizable", count: badKeys.keys.length, of, first: witness!.culprit },
  ];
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
function countUnwritten(
  operations: readonly Operation[],
  initial: Initial,
  fresh: number,
): FoundOccurrence[] {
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
  return countReads("unwritten value", unwritten, reads.length + fresh);
}
