import type { HistoryEntry, Value } from "../../../src/history/index.ts";
import type { Draw } from "../random-history.ts";

export interface SmallShape {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** Number of distinct values to draw from, or 0 if every written value is unique. */
  readonly values: number;
  readonly hasCas: boolean;
  /** Percentages of writes that are indeterminate (`info`) and that fail (`fail`). */
  readonly info: number;
  readonly fail: number;
}

/**
 * Generates a register history in which a read returns any value written to its key, or occasionally one that is
 * written later or never. Every consistency model is therefore often violated and often satisfied.
 */
export function drawRegisters(shape: SmallShape, draw: Draw): HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  const written = new Map<string, Value[]>();
  let process = Array.from({ length: shape.processes }, (_, index) => index);
  let next = 0;
  const value = (): Value => (shape.values === 0 ? ++next : 1 + draw(shape.values));
  const found = (key: string): Value => {
    const values: Value[] = [...(written.get(key) ?? []), null];
    return draw(25) === 0 ? 1 + draw(6) : values[draw(values.length)]!;
  };
  for (let count = 0; count < shape.operations; count++) {
    const position = draw(process.length);
    const key = "xy"[draw(shape.keys)]!;
    const lot = draw(shape.hasCas ? 5 : 4);
    const f = lot < 2 ? "read" : lot < 4 ? "write" : "cas";
    const input: Value = f === "read" ? null : f === "write" ? value() : [found(key), value()];
    const outcome = f === "read" ? 100 : draw(100);
    const type = outcome < shape.info ? "info" : outcome < shape.info + shape.fail ? "fail" : "ok";
    const base = { process: process[position]!, f, key };
    entries.push({ ...base, type: "invoke", value: input });
    if (f !== "read" && (type !== "fail" || draw(4) === 0))
      written.set(key, [...(written.get(key) ?? []), f === "cas" ? (input as Value[])[1]! : input]);
    entries.push({ ...base, type, value: f === "read" ? found(key) : input });
    if (type === "info") process = process.with(position, Math.max(...process) + 1);
  }
  return entries;
}

/** Generates a similar history of appendable strings, in which every appended piece is unique. */
export function drawTexts(shape: SmallShape, draw: Draw): HistoryEntry[] {
  const entries: HistoryEntry[] = [];
  const texts = new Map<string, string[]>();
  let next = 0;
  for (let count = 0; count < shape.operations; count++) {
    const process = draw(shape.processes);
    const key = "xy"[draw(shape.keys)]!;
    const known = texts.get(key) ?? [""];
    const lot = draw(10);
    const f =
      lot < 5 ? "get" : lot < 8 || (lot === 8 && !shape.hasCas) ? "append" : lot === 8 ? "cas" : "put";
    const piece = "abcdefgh"[next]!;
    const input = f === "get" ? null : f === "cas" ? [known[draw(known.length)]!, piece] : piece;
    entries.push({ type: "invoke", process, f, key, value: input });
    const some = (): string => known[draw(known.length)]!;
    if (f !== "get") {
      next++;
      texts.set(key, [...known, f === "append" ? some() + piece : piece, known.at(-1)! + piece]);
    }
    entries.push({ type: "ok", process, f, key, value: f === "get" ? some() : input });
  }
  return entries;
}
