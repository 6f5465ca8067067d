import { createAppendList, pushTo, valueAt, type AppendList } from "../../base/index.ts";
import type { Context, Durable } from "../../runtime/index.ts";
import type { Write } from "./messages.ts";
import type { CausalState } from "./state.ts";

/**
 * Appends a write to its origin's log, which is a separate file on disk.
 *
 * A write is not made visible, forwarded or acknowledged until it is durable. Any write that a client or another
 * replica has seen therefore survives a crash, and no sequence number is reused.
 */
export function appendWrite(state: CausalState, write: Write, ctx: Context): void {
  pushTo(state.logs[write.origin]!, write);
  ctx.disk.append(fileOf(write.origin, ctx), write);
  ctx.disk.put(write.key);
}

/** Starts an fsync of the appended writes. If one is already pending, the next fsync covers them. */
export function syncWrites(state: CausalState, ctx: Context): void {
  if (state.syncing !== null) return;
  const lengths = state.logs.map(({ length }) => length);
  if (lengths.every((length, origin) => length === state.durable[origin])) return;
  state.syncing = lengths;
  ctx.disk.sync(0);
}

/** Records a completed fsync and returns the writes that it made durable, ordered by origin and number. */
export function takeDurable(state: CausalState): Write[] {
  const newlyDurable: Write[] = [];
  state.logs.forEach((log, origin) => {
    const upTo = state.syncing![origin]!;
    for (let position = state.durable[origin]!; position < upTo; position++)
      newlyDurable.push(valueAt(log, position)!);
    state.durable[origin] = upTo;
  });
  state.syncing = null;
  return newlyDurable;
}

/** Reads the logs from disk, by origin. A missing file yields an empty log. */
export function readLogs(durable: Durable | undefined, ctx: Context): AppendList<Write>[] {
  return ctx.replicas.map(
    (_node, origin) =>
      (durable?.files[fileOf(origin, ctx)] as AppendList<Write> | undefined) ?? createAppendList<Write>(),
  );
}

function fileOf(origin: number, ctx: Context): string {
  return `writes of ${ctx.nameOf(ctx.replicas[origin]!)}`;
}
