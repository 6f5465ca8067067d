import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { epochAt } from "../replicated-log/log.ts";
import { readKey } from "../state-machines/key-value.ts";
import { ship } from "./replication.ts";
import { majorityOf, type PrimaryBackupState } from "./state.ts";

/**
 * Handles a read on the primary.
 *
 * With fencing enabled and a mode other than `async`, the primary first confirms its leadership. The read waits until a
 * majority has accepted a message sent after the read arrived, which proves that no later epoch has acknowledged a
 * write.
 *
 * In any other configuration, the read is served without confirmation, even if another node has become primary.
 */
export function onReadAtPrimary(
  state: PrimaryBackupState,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  state.observed.hasPrimaryRead = true;
  state.waitingReads.push({ client, request, round: 0 });
  serveConfirmedReads(state, ctx);
}

/**
 * Responds to the reads that have been confirmed. Reads that arrive during a confirmation round are batched into the
 * next one.
 */
export function serveConfirmedReads(state: PrimaryBackupState, ctx: Context): void {
  if (state.waitingReads.length === 0 || state.acknowledged < state.firstIndex) return;
  const confirmed = mustConfirm(state) ? confirmedRound(state, ctx) : Infinity;
  const isConfirmed = ({ round }: { round: number }): boolean =>
    confirmed === Infinity || (round > 0 && round <= confirmed);
  for (const { client, request } of state.waitingReads.filter(isConfirmed))
    serveRead(state, client, request, ctx);
  state.waitingReads = state.waitingReads.filter((read) => !isConfirmed(read));
  if (state.waitingReads.length === 0 || state.waitingReads[0]!.round > 0) return;
  ship(state, ctx);
  for (const read of state.waitingReads) read.round = state.round;
}

/** Serves a read from this node's state machine. */
export function serveRead(
  { machine, log, acknowledged }: PrimaryBackupState,
  client: NodeId,
  { session, id, key }: ClientRequest,
  ctx: Context,
): void {
  const token = [epochAt(log, acknowledged), acknowledged];
  ctx.respond(client, { session, id, outcome: "ok", value: readKey(machine.store, key), token });
}

function mustConfirm({ options, replicas }: PrimaryBackupState): boolean {
  return options.fencing && options.mode !== "async" && replicas.length > 1;
}

/** Returns the latest round that a majority, including this node, has accepted. */
function confirmedRound(state: PrimaryBackupState, ctx: Context): number {
  const rounds = ctx.peers.map((peer) => state.progress[peer]!.acceptedRound).sort((a, b) => b - a);
  return rounds[majorityOf(state) - 2]!;
}
