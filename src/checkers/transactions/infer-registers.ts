import { withItem } from "../../base/index.ts";
import type { Operation, Value } from "../../history/index.ts";
import { describeValue } from "../describe.ts";
import { initialForKey, type Initial } from "../initial-value.ts";
import { Findings } from "./findings.ts";
import { INITIAL, NO_WRITER, type Inference, type Version } from "./inference.ts";
import { identity, readSteps, type Step, type Steps } from "./steps.ts";

/** A single write. `operation` is the index of its transaction. */
interface Write {
  readonly operation: number;
  readonly value: Value;
  /** Whether this is the transaction's last write to the key. */
  isLast: boolean;
}

/** Writes indexed by key and then by value. */
type Writes = readonly Map<unknown, Write>[];

/** A transaction's external read of a key. `write` is undefined for the initial value. */
interface ExternalRead {
  readonly key: number;
  readonly write: Write | undefined;
}

/**
 * Infers the direct dependencies in a history of register transactions. It assumes that each value is written once per
 * key, so that a read identifies its writer.
 *
 * The history does not show in which order the writes to a key took effect, so that order is only partly inferred,
 * using two rules:
 *
 * - A key's initial value precedes all writes to the key.
 * - If T2 read any value that T1 wrote, T2 came after T1. On every key that both wrote, T2's write is therefore the
 *   later one.
 */
export function inferRegisters(operations: readonly Operation[], initial: Initial = null): Inference {
  const steps = readSteps(operations);
  const { keys } = steps;
  const { writes, hasRepeatedWrites } = collectWrites(operations, keys, steps, initial);
  const findings = new Findings(operations);
  const reads = operations.map((_, operation) =>
    collectExternalReads(operation, steps.of(operation), { operations, keys, writes, findings, initial }),
  );
  const seen = new Set(reads.flat().map(({ write }) => write?.operation));
  const committed = operations.flatMap(({ type }, operation) =>
    type === "ok" || (type === "info" && seen.has(operation)) ? [operation] : [],
  );
  return {
    style: "rw-register",
    transactions: committed.map((operation) => operations[operation]!),
    keys,
    ...joinVersions(committed, operations.length, writes, reads, steps, (key) =>
      initialForKey(initial, keys[key]),
    ),
    findings: findings.all,
    shownBy: keys.map(() => undefined),
    hasRepeatedWrites,
  };
}

function collectWrites(
  operations: readonly Operation[],
  keys: readonly string[],
  steps: Steps,
  initial: Initial,
): { readonly writes: Writes; readonly hasRepeatedWrites: boolean } {
  let hasRepeatedWrites = false;
  const writes = keys.map(() => new Map<unknown, Write>());
  const first = keys.map((key) => identity(initialForKey(initial, key)));
  for (const [operation, { type }] of operations.entries()) {
    const own = new Map<number, Write>();
    for (const { isRead, key, value } of steps.of(operation)) {
      if (isRead) continue;
      const other = writes[key]!.get(identity(value));
      const isRepeated = other !== undefined || identity(value) === first[key];
      hasRepeatedWrites ||= isRepeated;
      if (isRepeated && type === "fail") continue;
      const before = own.get(key);
      if (before !== undefined) before.isLast = false;
      const write = { operation, value, isLast: true };
      own.set(key, write);
      writes[key]!.set(identity(value), write);
    }
  }
  return { writes, hasRepeatedWrites };
}

interface ReadContext {
  readonly operations: readonly Operation[];
  readonly keys: readonly string[];
  readonly writes: Writes;
  readonly findings: Findings;
  readonly initial: Initial;
}

/** Returns a transaction's external reads, reporting any that contradict its own steps or observe uncommitted data. */
function collectExternalReads(operation: number, steps: readonly Step[], all: ReadContext): ExternalRead[] {
  const expected = new Map<number, Value>();
  const ownWrites = new Set<Write | undefined>();
  const found: ExternalRead[] = [];
  for (const { isRead, key, value } of steps) {
    const known = expected.get(key);
    expected.set(key, value);
    if (!isRead) ownWrites.add(all.writes[key]!.get(identity(value)));
    if (!isRead || (known !== undefined && identity(known) === identity(value))) continue;
    if (known !== undefined) all.findings.addInternal(operation, all.keys[key]!, value, describeValue(known));
    const write = all.writes[key]!.get(identity(value));
    const isInitial =
      write === undefined && identity(value) === identity(initialForKey(all.initial, all.keys[key]));
    if (!isInitial) checkRead(operation, key, value, write, ownWrites.has(write), all);
    if (isInitial || write !== undefined) found.push({ key, write });
  }
  return found;
}

function checkRead(
  operation: number,
  key: number,
  value: Value,
  write: Write | undefined,
  /** Whether the reading transaction itself wrote `value` to the key in a step before this read. */
  isOwn: boolean,
  { operations, keys, findings }: ReadContext,
): void {
  const name = keys[key]!;
  if (write === undefined) findings.addGarbageRead(operation, name, value);
  else if (write.operation === operation) {
    if (!isOwn) findings.addFutureRead(operation, name, value);
  } else if (operations[write.operation]!.type === "fail")
    findings.addAbortedRead(operation, write.operation, name, value);
  else if (!write.isLast) findings.addIntermediateRead(operation, write.operation, name, value);
}

function joinVersions(
  committed: readonly number[],
  count: number,
  writes: Writes,
  found: readonly (readonly ExternalRead[])[],
  steps: Steps,
  initialValue: (key: number) => Value,
): Pick<Inference, "versions" | "links" | "reads" | "writes"> {
  const numbers = new Int32Array(count).fill(NO_WRITER);
  for (const [number, operation] of committed.entries()) numbers[operation] = number;
  const initial = writes.map((_, key) => createVersion(key, initialValue(key), INITIAL));
  const byWrite = new Map<Write, Version>();
  for (const [key, ofKey] of writes.entries()) {
    for (const write of ofKey.values())
      byWrite.set(write, createVersion(key, write.value, numbers[write.operation]!));
  }
  const unread: Version[] = [];
  const versionOf = (operation: number, { key, value }: Step): Version => {
    const write = writes[key]!.get(identity(value))!;
    if (write.operation === operation) return byWrite.get(write)!;
    // Another transaction wrote the same value to this key. The lookup by value finds only that transaction's write, so
    // that write gets all the readers. Create a separate version, with no readers, for this write.
    const version = createVersion(key, value, numbers[operation]!);
    unread.push(version);
    return version;
  };
  const written = committed.map((operation) =>
    lastWrites(steps.of(operation)).map((step) => versionOf(operation, step)),
  );
  for (const [number, versions] of written.entries())
    for (const { key } of versions) initial[key]!.later = withItem(initial[key]!.later, number);
  const reads = committed.map((operation, number) => {
    const versions = new Set(
      found[operation]!.map(({ key, write }) => (write === undefined ? initial[key]! : byWrite.get(write)!)),
    );
    const externalVersions = [...versions].filter(({ writer }) => writer !== number);
    for (const version of externalVersions) version.readers = withItem(version.readers, number);
    return externalVersions;
  });
  addLater(reads, written);
  const versions = [...initial, ...byWrite.values(), ...unread];
  return { versions, links: versions, reads, writes: written };
}

function createVersion(key: number, value: Value, writer: number): Version {
  return { key, value, writer, position: writer === INITIAL ? -1 : undefined, readers: [], later: [] };
}

function lastWrites(steps: readonly Step[]): Step[] {
  const last = new Map<number, Step>();
  for (const step of steps) if (!step.isRead) last.set(step.key, step);
  return Array.from(last.values());
}

/**
 * Infers version order from reads. If transaction B read anything that transaction A wrote, then for every key that
 * both write, B's version comes after A's.
 */
function addLater(reads: Inference["reads"], written: Inference["writes"]): void {
  for (const [number, versions] of reads.entries()) {
    if (written[number]!.length === 0) continue;
    const writers = new Set(versions.map(({ writer }) => writer));
    for (const writer of writers) {
      if (writer < 0) continue;
      for (const version of written[writer]!) {
        if (written[number]!.some(({ key }) => key === version.key))
          version.later = withItem(version.later, number);
      }
    }
  }
}
