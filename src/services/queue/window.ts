import { dequeue, enqueue, fifoLength } from "../../base/index.ts";
import { updateName, type Context, type Durable, type Operation } from "../../cluster/index.ts";
import { putIn, takeOut } from "../places.ts";
import type { Known, QueueState } from "./state.ts";

/** Beginning of the names of the disk's cells, one for each place; null where none is known. */
const CELL = "known ";

/**
 * True for a message that was stored before, within the deduplication window. False for every deletion: all deletions of a key have
 * the same name, so the last update of delete, write, delete would be lost.
 */
export function isKnown(state: QueueState, message: Operation, ctx: Context): boolean {
  const { deduplicates, durable } = state.options;
  if (deduplicates === 0 || message.value === null) return false;
  const { window, names, known } = state;
  const nowUs = ctx.monotonicTime();
  while (fifoLength(window) > 0 && known.at[window.items[window.head]!]!.untilUs <= nowUs) {
    const place = dequeue(window)!;
    names.delete(takeOut(known, place).name);
    if (durable) ctx.disk.write(CELL + place, null);
  }
  return names.has(updateName(message));
}

export function remember(state: QueueState, message: Operation, ctx: Context): void {
  const { deduplicates, durable } = state.options;
  if (deduplicates === 0 || message.value === null) return;
  const one = { name: updateName(message), untilUs: ctx.monotonicTime() + deduplicates };
  const place = add(state, one);
  if (durable) ctx.disk.write(CELL + place, one);
}

function add({ window, names, known }: QueueState, one: Known): number {
  const place = putIn(known, one);
  enqueue(window, place);
  names.add(one.name);
  return place;
}

export function restoreWindow(state: QueueState, { cells }: Durable, ctx: Context): void {
  const cellsOfKnown = Object.keys(cells).filter((cell) => cell.startsWith(CELL));
  const found = cellsOfKnown.flatMap((cell) => (cells[cell] as Known | null) ?? []);
  for (const cell of cellsOfKnown) ctx.disk.write(cell, null);
  found.sort((one, other) => one.untilUs - other.untilUs);
  for (const one of found) ctx.disk.write(CELL + add(state, one), one);
}
