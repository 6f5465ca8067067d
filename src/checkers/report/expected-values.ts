import {
  checkLevels,
  checkLinearizable,
  describeValue,
  historyPrefix,
  initialForKey,
  worstLevelVerdict,
  type AnyModel,
  type Initial,
  type LevelWitness,
} from "../index.ts";
import {
  toKeyString,
  microOperationsOf,
  TRANSACTION,
  toCanonicalJson,
  type Operation,
  type Value,
} from "../../history/index.ts";
import { sharedObjects } from "./locate-operation.ts";
import { findVersions, type Version } from "./versions.ts";

/** A result that would have been correct for a read in a witness. */
export interface ExpectedValueCandidate extends Version {
  /** In a transaction, the key that was read. */
  readonly key?: string;
  /**
   * Text to display instead of `value` when many results would have been correct. For example, a read of a set should
   * have returned "one with 3", that is, any set that contains 3.
   */
  readonly text?: string;
  /**
   * True if this is the result that the read actually returned. A witness can include correct reads, which serve to
   * show that another operation is wrong.
   */
  readonly isGiven?: true;
  /** Whether `text` states an invariant, such as a bank's total balance, instead of a specific result. */
  readonly isRule?: true;
}

/** Maximum number of expected results per read. */
const MAX_CANDIDATES = 8;
/**
 * The maximum number of reads per witness for which the report shows the results that would have been correct. If there
 * are more reads, the last ones are used.
 */
const MAX_READS = 12;
/** The maximum number of search steps for checking one alternative result. */
const MAX_STEPS_PER_CANDIDATE = 20_000;
/**
 * The maximum number of operations, from the start of the history, that are rechecked to test whether a different
 * result for a read would have been linearizable.
 */
const MAX_OPERATIONS = 20_000;

export interface ViolationContext {
  readonly level: string;
  readonly witness: LevelWitness;
  readonly operations: readonly Operation[];
  readonly model: AnyModel;
  readonly initial: Initial;
  /** Once this returns true, the remaining reads are skipped. */
  readonly shouldStop: (() => boolean) | undefined;
}

/**
 * Finds what each read in a violation should have returned, so that the report can show expected and actual results.
 * The reads come from the witness, the small set of operations that demonstrates the violation.
 *
 * The candidates are the object's latest value when the read began and the values of concurrent writes. These are the
 * results that Lamport's regular register allows ("On interprocess communication", 1986).
 *
 * A candidate is kept if using it as the read's result fixes the problem. For a single-object read, the history up to
 * the read's completion must become linearizable. For a read in a transaction, the witness must become valid.
 */
export function findExpectedValues(
  context: ViolationContext,
): ReadonlyMap<Operation, readonly ExpectedValueCandidate[]> {
  const found = new Map<Operation, readonly ExpectedValueCandidate[]>();
  const all = context.witness.operations;
  const shared = sharedObjects(all);
  const reads = all.flatMap((operation) =>
    readsOf(operation)
      .filter(({ key }) => all.length === 1 || shared.has(key))
      .map((read) => ({ operation, read })),
  );
  for (const { operation, read } of reads.slice(-MAX_READS)) {
    if (context.shouldStop?.() === true) break;
    const candidates = findCandidates(read, operation, context);
    if (candidates.length > 0) found.set(operation, [...(found.get(operation) ?? []), ...candidates]);
  }
  return found;
}

/** Non-transactional models in which a read returns the value of a single write, or a list that ends with it. */
const VERSIONED_MODELS = ["register", "cas-register", "key-value", "kv", "list-append"];

interface Read {
  /** Undefined if the history has a single unnamed object. */
  readonly key: string | undefined;
  readonly value: Value;
}

/** Returns an operation's external reads. In a transaction, a read is external if it is the first access to its key. */
function readsOf({ f, key, type, output }: Operation): readonly Read[] {
  if (type !== "ok") return [];
  if (f !== TRANSACTION) return f === "read" || f === "get" ? [{ key, value: output }] : [];
  const seen = new Set<string>();
  return (microOperationsOf(output) ?? []).flatMap(([step, name, value]) => {
    const one = toKeyString(name);
    if (seen.has(one)) return [];
    seen.add(one);
    return step === "r" ? [{ key: one, value }] : [];
  });
}

function findCandidates(
  read: Read,
  operation: Operation,
  context: ViolationContext,
): ExpectedValueCandidate[] {
  const { model, operations, initial, witness } = context;
  if (model.name === "set") return findMissingElements(operation, operations);
  if (model.inferInitial !== undefined)
    return [invariantCandidate(operation, model.inferInitial(operations))];
  if (operation.f !== TRANSACTION && !VERSIONED_MODELS.includes(model.name)) return [];
  const observed = witness.operations.flatMap(readsOf).filter(({ key }) => key === read.key);
  const versions = distinctVersions(
    findVersions(operation, read.key, operations, initialForKey(initial, read.key)),
    operation,
    new Set(observed.map(({ value }) => toCanonicalJson(value))),
  );
  if (operation.f !== TRANSACTION) return filterLinearizableVersions(versions, operation, context);
  return versions
    .filter(
      ({ value, isList }) =>
        toCanonicalJson(value) !== toCanonicalJson(isList ? (read.value ?? []) : read.value),
    )
    .filter((version) => version.isList || repairsTransactionWitness(version, read, operation, context))
    .map((version) => ({ ...version, key: read.key! }));
}

/**
 * Deduplicates the values that `read` could have returned. Of equal values, the one whose write was acknowledged is
 * kept. The result is ordered as follows:
 *
 * 1. Values written before the read began.
 * 2. Values written concurrently with the read.
 * 3. Values of indeterminate writes.
 *
 * @param observed - The values of this key that were returned by the reads involved in the violation. If the list must
 *   be cut to `MAX_CANDIDATES`, these values have priority, because the correct result often has to match another
 *   read's result.
 */
function distinctVersions(
  versions: readonly Version[],
  read: Operation,
  observed: ReadonlySet<string>,
): Version[] {
  const found = new Map<string, Version>();
  for (const version of versions) {
    const text = toCanonicalJson(version.value);
    const known = found.get(text);
    if (known === undefined || (known.after?.type === "info" && version.after?.type === "ok"))
      found.set(text, version);
  }
  const uncertaintyOf = ({ after }: Version): number =>
    after?.type === "info" ? 2 : after === undefined || after.completeEntry < read.invokeEntry ? 0 : 1;
  const byCertainty = Array.from(found.values()).sort((a, b) => uncertaintyOf(a) - uncertaintyOf(b));
  const rankOf = ({ value }: Version): number => Number(!observed.has(toCanonicalJson(value)));
  const retained = new Set(byCertainty.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, MAX_CANDIDATES));
  return byCertainty.filter((version) => retained.has(version));
}

/**
 * Returns the values in `versions` that would have been correct results for the read. A value is correct if, with the
 * read returning that value, the operations on the key up to the end of the read are linearizable.
 *
 * That test can fail for every value, because the history is too large to check or has an earlier violation. The
 * function then falls back to rechecking only the few operations that demonstrate the violation (the witness).
 */
function filterLinearizableVersions(
  versions: readonly Version[],
  read: Operation,
  context: ViolationContext,
): ExpectedValueCandidate[] {
  const { operations, model } = context;
  const onKey = operations.slice(0, MAX_OPERATIONS).filter(({ key }) => key === read.key);
  const past = historyPrefix(onKey, read.completeEntry + 1);
  const verdictOf = (history: readonly Operation[]): string =>
    read.index < MAX_OPERATIONS
      ? checkLinearizable(history, model, { maxSteps: MAX_STEPS_PER_CANDIDATE }).verdict
      : "unknown";
  const verdicts = versions.map(({ value }) =>
    verdictOf(past.map((one) => (one.index === read.index ? { ...read, output: value } : one))),
  );
  const isGiven = ({ value }: Version): boolean => toCanonicalJson(value) === toCanonicalJson(read.output);
  if (verdicts.includes("valid"))
    return versions
      .filter((_, index) => verdicts[index] === "valid")
      .map((version) => (isGiven(version) ? { ...version, isGiven: true } : version));
  // No candidate result made the history linearizable. Fall back to the candidates that fix at least the operations in
  // the reported violation. Skip the `kv` model: each candidate comes from a single write, but a correct `kv`
  // result may concatenate several appends.
  if (model.name === "kv") return [];
  const isValidBefore = verdictOf(past.filter(({ index }) => index !== read.index)) === "valid";
  return versions.filter(
    (version, index) =>
      !isGiven(version) &&
      !(isValidBefore && verdicts[index] === "invalid") &&
      (version.isList || repairsWitness(version, read, context)),
  );
}

/**
 * Returns whether the violation disappears from the witness when the result of the operation `read` is replaced by
 * `value`.
 */
function repairsWitness(
  { value, after }: Version,
  read: Operation,
  { level, witness, model }: ViolationContext,
): boolean {
  const changed = witness.operations.map((one) => (one === read ? { ...read, output: value } : one));
  // The patched read returns `value`, so include the operation that wrote `value` (`after`) in the check. If that
  // operation is a cas, turn it into a plain write. As a cas, it would also need the earlier write of its expected
  // value, which may not be included.
  if (after !== undefined && !changed.some(({ index }) => index === after.index))
    changed.push(after.f === "cas" ? { ...after, f: "write", input: value, output: value } : after);
  changed.sort((a, b) => a.index - b.index);
  return (
    worstLevelVerdict(checkLevels(changed, model, [level], { maxSteps: MAX_STEPS_PER_CANDIDATE })) === "valid"
  );
}

/** Returns the elements that the read omitted although their adds completed before it began. */
function findMissingElements(read: Operation, operations: readonly Operation[]): ExpectedValueCandidate[] {
  const returned = new Set(((read.output ?? []) as readonly Value[]).map(toCanonicalJson));
  const candidates: ExpectedValueCandidate[] = [];
  for (const add of operations) {
    if (add.invokeEntry > read.invokeEntry || candidates.length === MAX_CANDIDATES) break;
    if (add.f !== "add" || add.type !== "ok" || add.key !== read.key) continue;
    if (add.completeEntry < read.invokeEntry && !returned.has(toCanonicalJson(add.input)))
      candidates.push({
        value: add.input,
        after: add,
        isList: false,
        text: `one with ${describeValue(add.input)}`,
      });
  }
  return candidates;
}

/** Returns the invariant that a read must satisfy, such as a bank's constant total balance. */
function invariantCandidate(read: Operation, model: AnyModel): ExpectedValueCandidate {
  const isGiven = model.step(model.init, read) !== undefined;
  return {
    value: null,
    after: undefined,
    isList: false,
    text: model.describe(model.init),
    isRule: true,
    ...(isGiven ? { isGiven } : {}),
  };
}

/**
 * Returns whether the transactions in the reported violation become valid if the transaction `operation` reads `value`
 * from `key` instead of its recorded result.
 *
 * Do not call this for a list value. A list depends on all of its appends, and the reported transactions include only
 * some of them.
 */
function repairsTransactionWitness(
  { value, after }: Version,
  { key }: Read,
  operation: Operation,
  { level, witness, model }: ViolationContext,
): boolean {
  const patched = witness.operations.map((one) =>
    one === operation ? withReadResult(one, key, value) : one,
  );
  const hasWriter = after === undefined || patched.some(({ index }) => index === after.index);
  const history = hasWriter ? patched : [...patched, restrictToKeyWrites(after, key)];
  const whole = withSyntheticWriters(history.sort((a, b) => a.index - b.index));
  return (
    worstLevelVerdict(checkLevels(whole, model, [level], { maxSteps: MAX_STEPS_PER_CANDIDATE })) === "valid"
  );
}

/**
 * `history` is a subset of the full history, so it may contain reads of values whose writers were left out. Prepends a
 * synthetic transaction that writes each such value. Otherwise, those reads would be reported as reads of unwritten
 * values.
 */
function withSyntheticWriters(history: readonly Operation[]): readonly Operation[] {
  const steps = history.flatMap(({ f, type, input, output }) =>
    f === TRANSACTION ? (microOperationsOf(type === "ok" ? output : input) ?? []) : [],
  );
  const nameOf = ([, key, value]: (typeof steps)[number]): string =>
    `${toKeyString(key)} ${toCanonicalJson(value)}`;
  const written = new Set(steps.filter(([f]) => f === "w").map(nameOf));
  const externalReads = new Map(
    steps
      .filter((step) => step[0] === "r" && step[2] !== null && !written.has(nameOf(step)))
      .map((step) => [nameOf(step), step]),
  );
  if (externalReads.size === 0) return history;
  const writers = Array.from(externalReads.values(), ([, key, value], index): Operation => {
    const write = [["w", key, value]];
    const entries = { invokeEntry: index, completeEntry: externalReads.size + index };
    return {
      index,
      process: -1 - index,
      f: TRANSACTION,
      type: "ok",
      input: write,
      output: write,
      ...entries,
    };
  });
  const shift = 2 * externalReads.size;
  const later = history.map((operation) => ({
    ...operation,
    index: operation.index + externalReads.size,
    invokeEntry: operation.invokeEntry + shift,
    completeEntry: operation.completeEntry < 0 ? -1 : operation.completeEntry + shift,
  }));
  return [...writers, ...later];
}

function withReadResult(read: Operation, key: string | undefined, value: Value): Operation {
  let isFirst = true;
  const output = microOperationsOf(read.output)!.map(([f, name, old]) => {
    const isRead = isFirst && f === "r" && toKeyString(name) === key;
    if (isRead) isFirst = false;
    return isRead ? [f, name, value] : [f, name, old];
  });
  return { ...read, output };
}

/** Returns a copy of the transaction that contains only its writes to `key`. */
export function restrictToKeyWrites(writer: Operation, key: string | undefined): Operation {
  const steps = microOperationsOf(writer.input)!.filter(
    ([f, name]) => f !== "r" && toKeyString(name) === key,
  );
  return { ...writer, input: steps, output: writer.type === "ok" ? steps : null };
}
