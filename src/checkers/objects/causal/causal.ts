import type { Budget } from "../../budget.ts";
import { CausalOrder, causalPath, writesSeen } from "./causal-order.ts";
import { NOTHING, type ObservedHistory } from "../observed-history.ts";
import { findThinAir, type Violation } from "../violation.ts";

/**
 * Checks causal consistency (CC): each read must be explained by some order of its causal past. A history violates CC
 * if and only if it contains one of four bad patterns (Bouajjani, Enea, Guerraoui and Hamza, POPL 2017, §5.1):
 *
 * - CyclicCO: the causal order has a cycle.
 * - WriteCOInitRead: a read returns the initial value although a write to the key is in its causal past.
 * - ThinAirRead: a read returns a value that was never written.
 * - WriteCORead: a read returns the value of w1 although w2, a write to the same key, is causally between w1 and the
 *   read.
 *
 * WriteCORead also covers appends. For example, suppose that the causal order is put "a", append "b", append "c", read.
 * The read violates CC if it returns "ac" (a write is missing) or "acb" (two writes are reversed).
 */
export function findCausalViolation(history: ObservedHistory, budget: Budget): Violation | undefined {
  const thinAir = findThinAir(history);
  if (thinAir !== undefined) return thinAir;
  const order = CausalOrder.of(history, budget);
  return order === undefined ? undefined : findCausalViolationInOrder(history, order, budget);
}

/** Finds a violation of causal consistency using a precomputed causal order. */
export function findCausalViolationInOrder(
  history: ObservedHistory,
  order: CausalOrder,
  budget: Budget,
): Violation | undefined {
  if (order.blocked.length > 0) return cyclicOrder(history, order);
  const { layout, reads } = history;
  const checked = new Set<number>();
  for (let read = 0; read < reads.length; read++) {
    const version = reads[read]!;
    if (version === NOTHING) continue;
    const inversion = findInversion(history, order, version, checked);
    if (inversion !== undefined) return inversionViolation(history, order, read, inversion);
    for (const missing of missingWrites(history, order, read)) {
      const after = findOverwritten(history, order, version, missing);
      if (after !== undefined) return staleViolation(history, order, read, missing, after);
    }
    if (!budget.spend(layout.processes)) return undefined;
  }
  return undefined;
}

/**
 * Finds writes to the read's key that causally precede the read but are absent from the value that the read returned.
 * Returns the latest such write of each process.
 */
export function missingWrites(
  { layout, versions, reads }: ObservedHistory,
  order: CausalOrder,
  read: number,
): number[] {
  const clock = order.clockOf(read);
  const key = layout.key[read]!;
  const readerProcess = layout.process[read]!;
  const missing: number[] = [];
  for (let process = 0; process < clock.length; process++) {
    const known = process === readerProcess ? layout.position[read]! : clock[process]!;
    if (known === 0) continue;
    const newest = layout.rankWithin(process, key, known);
    const rank = newest < 0 ? -1 : versions.newestMissing(reads[read]!, process, newest);
    if (rank >= 0) missing.push(layout.writesOf(process, key)[rank]!);
  }
  return missing;
}

/**
 * Checks whether a read returned stale data. For example, write(1) causally precedes write(2), which causally precedes
 * the read, but the read returned 1.
 *
 * @param version - The ID of the value that the read returned (1 in the example).
 * @param missing - A write that causally precedes the read but is absent from its result (write(2) in the example).
 * @returns The stale write that the read observed (write(1) in the example), -1 if the read observed the key's initial
 *   value instead, or undefined if the read is not stale.
 */
function findOverwritten(
  { layout, versions }: ObservedHistory,
  order: CausalOrder,
  version: number,
  missing: number,
): number | undefined {
  if (versions.baseOf(version) < 0) return -1;
  const key = layout.key[missing]!;
  for (const { process, oldest } of versions.spansOf(version)) {
    const write = layout.writesOf(process, key)[oldest]!;
    if (order.reaches(write, missing)) return write;
  }
  return undefined;
}

/**
 * Finds two writes that a read shows in the reverse of their causal order. For example, the read returned "ab", but the
 * append of "b" causally precedes the write of "a".
 *
 * @param version - The ID of the value that the read returned.
 * @param checked - The IDs of the values that were already checked, which are skipped.
 */
function findInversion(
  { layout, versions }: ObservedHistory,
  order: CausalOrder,
  version: number,
  checked: Set<number>,
): readonly [earlier: number, later: number] | undefined {
  for (let at = version; versions.parentOf(at) >= 0 && !checked.has(at); at = versions.parentOf(at)) {
    checked.add(at);
    const later = versions.lastOf(at);
    const before = order.clockOfVersion(versions.parentOf(at));
    if (before === undefined || before[layout.process[later]!]! <= layout.position[later]!) continue;
    const writes = versions.writesOf(versions.parentOf(at));
    return [writes.find((write) => order.reaches(later, write))!, later];
  }
  return undefined;
}

function cyclicOrder(history: ObservedHistory, order: CausalOrder): Violation {
  const cycle = findBlockedCycle(history, order);
  return {
    pattern: "CyclicCO",
    operations: cycle,
    arrows: [],
    explain: (name) =>
      `Each of these operations observed, directly or transitively, a write that comes after it: ${cycle.map(name).join("; ")}. The causal order has a cycle.`,
  };
}

function inversionViolation(
  history: ObservedHistory,
  order: CausalOrder,
  read: number,
  [earlier, later]: readonly [number, number],
): Violation {
  return {
    pattern: "WriteCORead",
    operations: [...causalPath(history, order, later, earlier), read],
    arrows: [{ from: later, to: earlier, kind: "causal" }],
    explain: (name) =>
      `${name(read)} shows ${name(later)} after ${name(earlier)}, but the causal order (process order and reads-from) is the reverse.`,
  };
}

function staleViolation(
  history: ObservedHistory,
  order: CausalOrder,
  read: number,
  missing: number,
  before: number,
): Violation {
  const path = causalPath(history, order, missing, read);
  const formatVia = (name: (operation: number) => string): string =>
    path.length === 2 ? "" : `, via ${path.slice(1, -1).map(name).join(" and ")}`;
  if (before < 0)
    return {
      pattern: "WriteCOInitRead",
      operations: path,
      arrows: [{ from: missing, to: read, kind: "causal" }],
      explain: (name) =>
        `${name(read)} misses ${name(missing)}, which is in its causal past${formatVia(name)}: its result derives from the initial value without that write.`,
    };
  return {
    pattern: "WriteCORead",
    operations: [...new Set([...causalPath(history, order, before, missing), ...path])],
    arrows: [
      { from: before, to: missing, kind: "causal" },
      { from: missing, to: read, kind: "causal" },
    ],
    explain: (name) =>
      `${name(read)} observes ${name(before)}, although ${name(missing)} is causally after that write and before the read${formatVia(name)}.`,
  };
}

/**
 * Finds a short cycle in the causal order, for use in the violation report. Call it only if a cycle exists.
 *
 * It searches from each operation in `blocked` (at most one per process) and returns the shortest cycle found. Where
 * the cycle runs through several consecutive operations of one process, the result lists only the first and the last.
 */
function findBlockedCycle(history: ObservedHistory, { blocked }: CausalOrder): number[] {
  const cycles = blocked.map((start) => cycleThrough(history, start)).filter((cycle) => cycle.length > 0);
  return cycles.toSorted((a, b) => a.length - b.length)[0]!;
}

/**
 * Returns the operations of a causal cycle that includes the operation `start`, or an empty array if there is no such
 * cycle. Searches backward from readers to the writes that they observed.
 */
function cycleThrough(history: ObservedHistory, start: number): number[] {
  const { layout } = history;
  const cameFrom = new Map<number, readonly [reader: number, entry: number]>();
  const queue: number[] = [start];
  const walked = new Map<number, number>();
  for (let at = 0; at < queue.length; at++) {
    const entry = queue[at]!;
    const process = layout.process[entry]!;
    const processOperations = layout.byProcess[process]!;
    const until = walked.get(process) ?? -1;
    walked.set(process, Math.max(until, layout.position[entry]!));
    for (let position = layout.position[entry]!; position > until; position--) {
      const reader = processOperations[position]!;
      for (const write of writesSeen(history, reader)) {
        if (isSelfOrLater(history, start, write)) return [...collect(reader, entry, cameFrom), write];
        if (cameFrom.has(write)) continue;
        cameFrom.set(write, [reader, entry]);
        queue.push(write);
      }
    }
  }
  return [];
}

/**
 * Returns whether the operation `write` is the operation `start` or a later operation of the same process. If such a
 * write is also in the causal past of `start`, the causal order has a cycle.
 */
function isSelfOrLater({ layout }: ObservedHistory, start: number, write: number): boolean {
  return (
    layout.process[write] === layout.process[start] && layout.position[write]! >= layout.position[start]!
  );
}

function collect(
  reader: number,
  entry: number,
  cameFrom: ReadonlyMap<number, readonly [reader: number, entry: number]>,
): number[] {
  const operations = new Set([reader, entry]);
  for (let step = cameFrom.get(entry); step !== undefined; step = cameFrom.get(step[1])) {
    operations.add(step[0]);
    operations.add(step[1]);
  }
  return Array.from(operations);
}
