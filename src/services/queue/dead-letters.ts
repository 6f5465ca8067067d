import type { Context, Durable } from "../../runtime/index.ts";
import { remove, scheduleFlush, store, type StoredMessage } from "./messages.ts";
import type { QueueState } from "./state.ts";

/** The name prefix of the disk cells that hold dead letters. The suffix is the index. */
const CELL_PREFIX = "dead letter ";

/** Moves a message to the dead-letter queue, where it stays until a redrive. */
export function deadLetter(state: QueueState, handle: number, ctx: Context): void {
  const { f, key, value, operationId, tenant, priority } = state.messages.items[handle]!;
  const letter: StoredMessage = { f, key, value, operationId, tenant, priority };
  if (state.options.durable) ctx.disk.write(CELL_PREFIX + state.deadLetterQueue.length, letter);
  state.deadLetterQueue.push(letter);
  if (ctx.traced) ctx.annotate("dead-letter", `dead-letters a message with key ${key}`);
  remove(state, handle, ctx);
}

/** Returns the dead letters to the tail of the queue and resets their age and delivery count. */
export function redrive(state: QueueState, ctx: Context): void {
  state.deadLetterQueue.forEach((_, index) => {
    if (state.options.durable) ctx.disk.write(CELL_PREFIX + index, null);
  });
  for (const letter of state.deadLetterQueue.splice(0)) store(state, { ...letter, isRedriven: true }, ctx);
  scheduleFlush(state, ctx);
}

export function deadLettersOnDisk({ cells }: Durable): StoredMessage[] {
  const letters: StoredMessage[] = [];
  for (;;) {
    const letter = cells[CELL_PREFIX + letters.length] as StoredMessage | null | undefined;
    if (letter === undefined || letter === null) return letters;
    letters.push(letter);
  }
}
