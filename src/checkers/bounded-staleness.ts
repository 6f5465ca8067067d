import { pluralize, formatDuration } from "../base/index.ts";
import { callerName, type Operation } from "../history/index.ts";
import { describeOperation } from "./describe.ts";
import type { Initial } from "./initial-value.ts";
import type { LevelResult, LevelWitness } from "./level-result.ts";
import { isRead, measureStaleness, writesBehind, type Staleness } from "./staleness.ts";

/** The maximum staleness of a read, in versions and in microseconds. An omitted field is unbounded. */
export interface StalenessBound {
  readonly versions?: number;
  readonly us?: number;
}

/**
 * Checks that no read is provably staler than the bound (see `measureStaleness`). Measured ages are lower bounds, so
 * `invalid` is definite, whereas `valid` only means that no read contradicts the bound. If there is no violation but
 * some read's age cannot be determined, the verdict is `unknown`.
 */
export function checkBoundedStaleness(
  operations: readonly Operation[],
  { versions = Infinity, us = Infinity }: StalenessBound,
  initial: Initial = null,
): LevelResult {
  const reads = operations.filter(isRead);
  const isTimed = operations.every(({ invokeUs }) => invokeUs !== undefined);
  if (us !== Infinity && !isTimed)
    return { verdict: "unknown", why: "The history has no invocation and completion times." };
  const all = measureStaleness(operations, initial);
  const age = ({ versions: behind, us: ageUs }: Staleness): number => (us === Infinity ? behind : ageUs);
  const stalest = all
    .filter((one) => one.versions > versions || one.us > us)
    .reduce<Staleness | undefined>(
      (oldest, one) => (oldest === undefined || age(one) > age(oldest) ? one : oldest),
      undefined,
    );
  if (stalest !== undefined) return explainViolation(stalest, operations, isTimed);
  if (all.length < reads.length)
    return {
      verdict: "unknown",
      why: `The age of ${reads.length - all.length} of ${pluralize(reads.length, "read")} is unknown: the value had not been written, or the key is appended to.`,
    };
  return { verdict: "valid", why: "No read provably exceeded the staleness bound." };
}

function explainViolation(
  stalest: Staleness,
  operations: readonly Operation[],
  isTimed: boolean,
): LevelResult {
  const { read, versions, us } = stalest;
  const count = versions === 1 ? "1 newer value" : `${versions} newer values`;
  const since = isTimed ? `, the first of them ${formatDuration(us)} earlier` : "";
  const why = `When ${describeOperation(read)} by ${callerName(read)} began, ${count} had been written and acknowledged${since}.`;
  return { verdict: "invalid", why, witness: toWitness(stalest, operations) };
}

function toWitness(stalest: Staleness, operations: readonly Operation[]): LevelWitness {
  const writes = writesBehind(stalest, operations);
  const last = writes.length;
  const relations = writes.map((write, from) => {
    const kind = write.completeEntry === stalest.since ? "reads from" : "real time";
    return { from, to: last, kind };
  });
  return { operations: [...writes, stalest.read], relations };
}
