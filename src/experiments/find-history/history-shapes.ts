/** An operation in a small history: a write of `value`, or a read that returned it. Null is the initial value. */
export interface Step {
  readonly process: number;
  readonly f: "read" | "write";
  readonly key: string;
  readonly value: number | null;
}

/** Operations in time order. */
export type Shape = readonly Step[];

const KEYS = ["x", "y"];
const MAX_PROCESSES = 3;

/**
 * Enumerates all histories of `size` reads and writes, with at most three processes and two keys. A read returns null
 * or any value that is written to its key.
 *
 * Three rules keep the number of histories small:
 *
 * - Names are fixed, so that no history is a renamed copy of another. The nth write writes n, and processes and keys
 *   are numbered in order of appearance.
 * - Histories that cannot tell two models apart are skipped: those without a read, and those that read a value that is
 *   never written.
 * - Processes interleave only if `usesRealTime` is set. Otherwise they run one after another, because a model that
 *   ignores time treats all interleavings alike.
 */
export function* shapesOf(size: number, usesRealTime: boolean): Generator<Shape> {
  for (const skeleton of skeletonsOf(size, usesRealTime)) yield* withReadValues(skeleton);
}

interface Slot {
  readonly process: number;
  readonly f: "read" | "write";
  readonly key: string;
}

/**
 * Enumerates outlines of candidate histories. An outline fixes each operation's process, type (read or write) and key,
 * but not the value that a read returns.
 */
function* skeletonsOf(
  size: number,
  usesRealTime: boolean,
  prefix: readonly Slot[] = [],
): Generator<readonly Slot[]> {
  if (prefix.length === size) {
    if (prefix.some(({ f }) => f === "read")) yield prefix;
    return;
  }
  const last = prefix.at(-1)?.process ?? 0;
  const used = prefix.reduce((highest, { process }) => Math.max(highest, process), -1);
  const keys = prefix.some(({ key }) => key === KEYS[1]) ? 2 : prefix.length === 0 ? 0 : 1;
  for (let process = usesRealTime ? 0 : last; process <= Math.min(used + 1, MAX_PROCESSES - 1); process++) {
    for (const key of KEYS.slice(0, keys + 1)) {
      yield* skeletonsOf(size, usesRealTime, [...prefix, { process, f: "write", key }]);
      yield* skeletonsOf(size, usesRealTime, [...prefix, { process, f: "read", key }]);
    }
  }
}

function* withReadValues(slots: readonly Slot[]): Generator<Shape> {
  const values = slots.map(({ f }, index) => (f === "write" ? writesBefore(slots, index) + 1 : null));
  const choices = slots.map(({ f, key }, index) =>
    f === "write" ? [values[index]!] : [null, ...writtenTo(slots, values, key)],
  );
  yield* fill(slots, choices, []);
}

function writesBefore(slots: readonly Slot[], index: number): number {
  return slots.slice(0, index).filter(({ f }) => f === "write").length;
}

function writtenTo(slots: readonly Slot[], values: readonly (number | null)[], key: string): number[] {
  return slots.flatMap((slot, index) => (slot.f === "write" && slot.key === key ? [values[index]!] : []));
}

function* fill(
  slots: readonly Slot[],
  choices: readonly (readonly (number | null)[])[],
  prefix: readonly Step[],
): Generator<Shape> {
  const index = prefix.length;
  if (index === slots.length) {
    yield prefix;
    return;
  }
  for (const value of choices[index]!) yield* fill(slots, choices, [...prefix, { ...slots[index]!, value }]);
}

/**
 * Reorders operations so that every value is written before it is read, preserving the order within each process. An
 * order that is already valid is unchanged. Returns undefined if no such order exists.
 */
export function toCausalOrder(shape: Shape): Shape | undefined {
  const waiting = shape.slice();
  const ordered: Step[] = [];
  while (waiting.length > 0) {
    const next = waiting.findIndex((step, index) => isReady(step, waiting.slice(0, index), ordered));
    if (next < 0) return undefined;
    ordered.push(...waiting.splice(next, 1));
  }
  return ordered;
}

/**
 * Returns whether an operation can run next, which requires both of the following:
 *
 * - No earlier operation of the same process is still waiting.
 * - If the operation reads a written value, the write of that value has completed.
 */
function isReady({ process, f, key, value }: Step, earlier: Shape, done: Shape): boolean {
  if (earlier.some((other) => other.process === process)) return false;
  if (f === "write" || value === null) return true;
  return done.some((other) => other.f === "write" && other.key === key && other.value === value);
}
