import type { Budget } from "../../budget.ts";
import { CausalOrder } from "./causal-order.ts";
import { causalPath } from "./causal-paths.ts";
import { findBlockedCycle } from "../blocked-cycle.ts";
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
 * For appendable values, every write in the value acts as w1. A missing write must not causally follow any of them, and
 * the appends must not contradict the causal order.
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

/** Returns each process's last write to the read's key that is in the read's causal past but was not observed by it. */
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
 * Returns a write in `version` that causally precedes the write `missing`. In that case, `missing` overwrote the
 * version, so the read is stale. Returns -1 if the version derives from the initial value, which precedes every write.
 * Returns undefined if there is no such write.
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
 * Returns two writes that appear in a version in the reverse of their causal order. `checked` holds the versions
 * already verified.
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
