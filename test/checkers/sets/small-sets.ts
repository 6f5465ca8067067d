import type { HistoryEntry, Operation, Value } from "../../../src/history/index.ts";
import type { Draw } from "../random-history.ts";

export interface SetShape {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** Number of distinct elements to draw from, or 0 if every added element is unique. */
  readonly values: number;
  /** Percentage of added elements that a read omits. */
  readonly missing: number;
}

/**
 * Generates a set history in which reads return most added elements, and occasionally one that is added later or never.
 */
export function drawSets(shape: SetShape, draw: Draw): HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  const added = new Map<string, Value[]>();
  const process = Array.from({ length: shape.processes }, (_, index) => index);
  let next = 0;
  for (let count = 0; count < shape.operations; count++) {
    const position = draw(process.length);
    const key = "xy"[draw(shape.keys)]!;
    const elements = added.get(key) ?? [];
    const base = { process: process[position]!, key };
    if (draw(2) === 0) {
      const input = shape.values === 0 ? ++next : draw(shape.values);
      const lot = draw(12);
      const type = lot === 0 ? "info" : lot === 1 ? "fail" : "ok";
      entries.push({ ...base, f: "add", type: "invoke", value: input });
      entries.push({ ...base, f: "add", type, value: input });
      if (type !== "fail" || draw(4) === 0) added.set(key, [...elements, input]);
      if (type === "info") process[position] = Math.max(...process) + 1;
    } else {
      const seen = elements.filter(() => draw(100) >= shape.missing);
      const value = draw(25) === 0 ? [...seen, next + 1] : seen;
      entries.push({ ...base, f: "read", type: "invoke", value: null });
      entries.push({ ...base, f: "read", type: "ok", value });
    }
  }
  return entries;
}

/** A session guarantee by its definition, stated only in terms of the elements that reads return. */
type Guarantee = (operations: readonly Operation[]) => boolean;

const isRead = ({ f, type }: Operation): boolean => f === "read" && type === "ok";
const isAdd = ({ f, type }: Operation): boolean => f === "add" && type !== "fail";
const isEarlier = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.key === b.key && a.index < b.index;
const holds = (read: Operation, element: Value): boolean => (read.output as Value[]).includes(element);
const holdsAll = (read: Operation, other: Operation): boolean =>
  (other.output as Value[]).every((element) => holds(read, element));

export const readYourWrites: Guarantee = (all) =>
  all
    .filter(isRead)
    .every((read) => all.every((add) => !isAdd(add) || !isEarlier(add, read) || holds(read, add.input)));

export const monotonicReads: Guarantee = (all) =>
  all
    .filter(isRead)
    .every((read) =>
      all.every((before) => !isRead(before) || !isEarlier(before, read) || holdsAll(read, before)),
    );

/**
 * Returns a guarantee that each element in a read has some add whose session predecessors all satisfy `isBefore` for
 * that read.
 */
function follows(isBefore: (read: Operation, before: Operation) => boolean): Guarantee {
  return (all) =>
    all.filter(isRead).every((read) =>
      (read.output as Value[]).every((element) => {
        const adds = all.filter((add) => isAdd(add) && add.key === read.key && add.input === element);
        const isRight = (add: Operation): boolean =>
          all.every((before) => !isEarlier(before, add) || isBefore(read, before));
        return adds.length === 0 || adds.some(isRight);
      }),
    );
}

export const monotonicWrites = follows((read, before) => !isAdd(before) || holds(read, before.input));
export const writesFollowReads = follows((read, before) => !isRead(before) || holdsAll(read, before));
