import type { Operation, Value } from "../../src/history/index.ts";
import { createDraw } from "../../test/checkers/random-history.ts";

export interface ManyShape {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** One in N operations is a read. The rest are writes or adds. */
  readonly readEvery: number;
  /** In the second half, one in N reads is stale. Use 0 for none. */
  readonly staleEvery: number;
}

/**
 * Generates register or set operations that take effect at invocation. Every process always has one operation in
 * flight, and all written values are unique. A stale read misses several writes that have already completed.
 */
export function manyOperations(kind: "register" | "set", shape: ManyShape): Operation[] {
  const draw = createDraw(7);
  const valuesByKey = Array.from({ length: shape.keys }, (): Value[] => []);
  const names = valuesByKey.map((_, key) => `k${key}`);
  const operations: Operation[] = [];
  const count = shape.operations;
  const late = 20 + Math.ceil((2 * shape.processes) / shape.keys);
  for (let index = 0; index < count; index++) {
    const key = draw(shape.keys);
    const values = valuesByKey[key]!;
    const isRead = index % shape.readEvery === shape.readEvery - 1;
    const isStale =
      shape.staleEvery > 0 && 2 * index > count && (index / shape.readEvery) % shape.staleEvery < 1;
    const seen = Math.max(0, values.length - (isStale ? late : 0));
    if (!isRead) values.push(index);
    const output = kind === "set" ? values.slice(0, seen) : (values[seen - 1] ?? null);
    const invokeEntry = 2 * index + 1;
    const completeEntry = 2 * (index + shape.processes);
    operations.push({
      index,
      process: index % shape.processes,
      f: isRead ? "read" : kind === "set" ? "add" : "write",
      key: names[key]!,
      type: "ok",
      input: isRead ? null : index,
      output: isRead ? output : index,
      invokeEntry,
      completeEntry,
      invokeUs: invokeEntry,
      completeUs: completeEntry,
    });
  }
  return operations;
}
