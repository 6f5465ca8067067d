import { dequeue, enqueue, fifoLength } from "../../base/index.ts";
import type { Context, Durable, Operation } from "../../cluster/index.ts";
import { putIn, takeOut } from "../places.ts";
import type { Known, QueueState } from "./state.ts";

/** Beginning of the names of the disk's cells, one for each place; null where none is known. */
const CELL = "known ";

/** True if a message with the same `operationId` was stored within the deduplication window. */
export function isKnown(state: QueueState, { operationId }: Operation, ctx: Context): boolean {
  const { deduplicates, durable } = state.options;
  if (deduplicates === 0 || operationId === undefined) return false;
  const { window, knownIds, known } = state;
  const nowUs = ctx.monotonicTime();
  while (fifoLength(window) > 0 && known.at[window.items[window.head]!]!.untilUs <= nowUs) {
    const place = dequeue(window)!;
    knownIds.delete(takeOut(known, place).operationId);
    if (durable) ctx.disk.write(CELL + place, null);
  }
  return knownIds.has(operationId);
}

export function remember(state: QueueState, { operationId }: Operation, ctx: Context): void {
  const { deduplicates, durable } = state.options;
  if (deduplicates === 0 || operationId === undefined) return;
  const one = { operationId, untilUs: ctx.monotonicTime() + deduplicates };
  const place = add(state, one);
  if (durable) ctx.disk.write(CELL + place, one);
}

function add({ window, knownIds, known }: QueueState, one: Known): number {
  const place = putIn(known, one);
  enqueue(window, place);
  knownIds.add(one.operationId);
  return place;
}

export function restoreWindow(state: QueueState, { cells }: Durable, ctx: Context): void {
  const cellsOfKnown = Object.keys(cells).filter((cell) => cell.startsWith(CELL));
  const found = cellsOfKnown.flatMap((cell) => (cells[cell] as Known | null) ?? []);
  for (const cell of cellsOfKnown) ctx.disk.write(cell, null);
  found.sort((one, other) => one.untilUs - other.untilUs);
  for (const one of found) ctx.disk.write(CELL + add(state, one), one);
}
