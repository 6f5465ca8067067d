import { callFor, createDownstream, type Answered, type Downstream } from "../../calls/index.ts";
import type { Context, Durable, Operation } from "../../cluster/index.ts";
import { entryAt, flush, writeCell, type DurableLog } from "../replicated-log/log.ts";

/** Hands each change of a log on to another system, one after another. Plain data. */
export interface Publisher {
  readonly downstream: readonly Downstream[];
  readonly everyUs: number | undefined;
  /** Changes up to here are answered; on disk with the next sync, so a crash has some published again. */
  published: number;
  isCalling: boolean;
}

const CELL = "published";
/** Wait after a call that came to nothing, µs. */
const PAUSE_US = 100_000;

export function createPublisher(
  { to, every }: { readonly to: string; readonly every?: number | undefined },
  ctx: Context,
  durable?: Durable,
): Publisher {
  if (every !== undefined) ctx.setTimer("publish", every);
  return {
    downstream: [createDownstream({ to, index: 0 }, undefined, ctx)],
    everyUs: every,
    published: publishedOnDisk(durable),
    isCalling: false,
  };
}

/** Returns the number of changes that the disk records as published. */
export function publishedOnDisk(durable: Durable | undefined): number {
  return (durable?.cells[CELL] as number | undefined) ?? 0;
}

/** The next change goes out, if there is one; `applied` of the log are carried out. */
export function publishNext(publisher: Publisher, log: DurableLog, applied: number, ctx: Context): void {
  if (publisher.isCalling || publisher.published >= applied) return;
  publisher.isCalling = true;
  callFor(
    publisher.downstream,
    { index: 0 },
    0,
    entryAt(log, publisher.published + 1)!.command!,
    undefined,
    ctx,
  );
}

export function onPublished(
  publisher: Publisher,
  { call }: Answered,
  log: DurableLog,
  applied: number,
  ctx: Context,
): void {
  publisher.isCalling = false;
  if (call.type !== "ok") {
    ctx.setTimer("publish", PAUSE_US);
    return;
  }
  publisher.published++;
  writeCell(log, CELL, publisher.published, ctx);
  flush(log, ctx);
  publishNext(publisher, log, applied, ctx);
}

/** Changes that the other system has still to hear of. */
export function unpublished({ published }: Publisher, log: DurableLog): readonly Operation[] {
  const changes: Operation[] = [];
  for (let index = published + 1; index <= log.durable; index++) changes.push(entryAt(log, index)!.command!);
  return changes;
}
