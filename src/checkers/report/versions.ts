import {
  toKeyString,
  microOperationsOf,
  TRANSACTION,
  toCanonicalJson,
  type Operation,
  type Value,
} from "../../history/index.ts";

/** A value that an object may have held. */
export interface Version {
  readonly value: Value;
  /** The write after which the object held `value`, or undefined if `value` is the initial value. */
  readonly after: Operation | undefined;
  /** Whether the value is a list built by appends. */
  readonly isList: boolean;
}

/** Number of operations before and after a read to scan for writes whose values the read could have returned. */
const SEARCH_RADIUS = 10_000;

interface Write {
  readonly value: Value;
  readonly isAppend: boolean;
  readonly writer: Operation;
}

/**
 * Returns the values that an object may have held during a read, newest first. These are the values that were not
 * definitely overwritten before the read began.
 *
 * For speed, this looks for writes only within `SEARCH_RADIUS` operations of the read, so it can miss older values and
 * return an empty list. It recognizes write, put, cas and list append operations, including those in transactions.
 */
export function findVersions(
  read: Operation,
  key: string | undefined,
  operations: readonly Operation[],
  initial: Value,
): Version[] {
  const near = operations.slice(Math.max(0, read.index - SEARCH_RADIUS), read.index + SEARCH_RADIUS);
  const end = read.completeEntry < 0 ? Infinity : read.completeEntry;
  const before = near.filter((one) => one.invokeEntry < end && one !== read);
  const writes = before.flatMap((one) => writeOf(one, key) ?? []);
  const certain = writes.filter(({ writer }) => isBefore(writer, read));
  const newest = certain.reduce((latest, { writer }) => Math.max(latest, writer.invokeEntry), -1);
  const possible = writes.filter(({ writer }) => writer.type !== "ok" || writer.completeEntry > newest);
  const longest = writes.some(({ isAppend }) => isAppend) ? findLongest(near, key) : undefined;
  const positionOf = ({ value }: Write): number => longest?.positions.get(toCanonicalJson(value)) ?? Infinity;
  const unread = writes.filter((write) => longest !== undefined && positionOf(write) === Infinity);
  const positions = certain.map(positionOf).filter(Number.isFinite);
  const settled = positions.reduce((highest, position) => Math.max(highest, position), -1);
  const versions = possible
    .filter((write) => positionOf(write) >= settled)
    .reverse()
    .flatMap((write) => toVersion(write, longest, unread.length === 1) ?? []);
  const isFirst = certain.length === 0 && read.index <= SEARCH_RADIUS;
  const isList = longest !== undefined;
  return isFirst ? [...versions, { value: isList ? [] : initial, after: undefined, isList }] : versions;
}

function isBefore(one: Operation, other: Operation): boolean {
  return one.type === "ok" && one.completeEntry < other.invokeEntry;
}

/** Returns the operation's last write to `key`, if any. */
function writeOf(writer: Operation, key: string | undefined): Write | undefined {
  const { f, type, input } = writer;
  if (type === "fail") return undefined;
  if (f === TRANSACTION) {
    const last = microOperationsOf(input)?.findLast(
      ([step, name]) => step !== "r" && toKeyString(name) === key,
    );
    return last === undefined ? undefined : { value: last[2], isAppend: last[0] === "append", writer };
  }
  if (writer.key !== key) return undefined;
  if (f === "cas") return { value: (input as readonly Value[])[1]!, isAppend: false, writer };
  const isAppend = f === "append" && typeof input !== "string";
  return isAppend || f === "write" || f === "put" ? { value: input, isAppend, writer } : undefined;
}

/** The longest list that was read, with the index of each element. */
interface LongestRead {
  readonly list: readonly Value[];
  readonly positions: ReadonlyMap<string, number>;
}

function findLongest(operations: readonly Operation[], key: string | undefined): LongestRead {
  let longest: readonly Value[] = [];
  for (const { f, key: operationKey, type, output } of operations) {
    if (type !== "ok") continue;
    const reads =
      f === TRANSACTION
        ? (microOperationsOf(output) ?? []).filter(
            ([step, name]) => step === "r" && toKeyString(name) === key,
          )
        : [];
    const values =
      f === TRANSACTION ? reads.map(([, , value]) => value) : operationKey === key ? [output] : [];
    for (const value of values)
      if (Array.isArray(value) && value.length > longest.length) longest = value as readonly Value[];
  }
  return { list: longest, positions: new Map(longest.map((element, at) => [toCanonicalJson(element), at])) };
}

/**
 * Returns the value that the object held after a write, or undefined if that is unknown.
 *
 * The list after an append is reconstructed from the longest list that any read returned. For example, if that list is
 * [1, 2, 3]:
 *
 * - After append 2, the value was [1, 2].
 * - After append 4, the value is taken to be [1, 2, 3, 4], provided that 4 is the only appended element that no read
 *   returned (`isOnlyUnread`). Otherwise, its position is unknown.
 */
function toVersion(
  { value, isAppend, writer }: Write,
  longest: LongestRead | undefined,
  isOnlyUnread: boolean,
): Version | undefined {
  if (!isAppend) return { value, after: writer, isList: false };
  const { list, positions } = longest!;
  const position = positions.get(toCanonicalJson(value));
  if (position === undefined && !isOnlyUnread) return undefined;
  const whole = position === undefined ? [...list, value] : list.slice(0, position + 1);
  return { value: whole, after: writer, isList: true };
}
