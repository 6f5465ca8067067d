import { valueAt } from "../../base/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { afterReadsOf, putRecords, executeOnce, toResponse } from "../state-machine.ts";
import type { Chosen, Command, Learn } from "./messages.ts";
import { writeChosen, type PaxosState } from "./state.ts";

/** Maximum number of commands in one reply to a lagging node. */
const MAX_COMMANDS = 64;

export function onChosen(state: PaxosState, from: NodeId, { slot, commands }: Chosen, ctx: Context): void {
  learn(state, slot, commands, ctx);
  const isFullBatch = commands.length === MAX_COMMANDS;
  const hasGap = state.outOfOrder.size > 0 && slot > state.log.length + 1;
  if (isFullBatch || hasGap) ctx.send<Learn>(from, { kind: "Learn", slot: state.log.length + 1 });
}

/** Records chosen commands and executes each one as soon as all earlier slots have been executed (§3). */
export function learn(state: PaxosState, slot: number, commands: readonly Command[], ctx: Context): void {
  commands.forEach((command, index) => {
    if (slot + index > state.log.length) state.outOfOrder.set(slot + index, command);
  });
  for (let next = state.log.length + 1; state.outOfOrder.has(next); next++) {
    const command = state.outOfOrder.get(next)!;
    state.outOfOrder.delete(next);
    state.accepted.delete(next);
    writeChosen(state, command, ctx);
    if (command !== null) execute(state, command, ctx);
  }
}

/**
 * Executes a command. If this node received the original request, it responds to the client, even if another node
 * proposed the command.
 */
function execute(state: PaxosState, command: Exclude<Command, null>, ctx: Context): void {
  const result = executeOnce(state.machine, command);
  putRecords(command, ctx);
  const waiting = state.clients.get(command.session);
  if (result === undefined || waiting?.id !== command.id) return;
  state.clients.delete(command.session);
  afterReadsOf(command, ctx).respond(waiting.client, toResponse(command, result));
}

export function onLearn(state: PaxosState, from: NodeId, { slot }: Learn, ctx: Context): void {
  const commands: Command[] = [];
  for (let at = slot; at <= state.log.length && commands.length < MAX_COMMANDS; at++)
    commands.push(valueAt(state.log, at - 1)!);
  if (commands.length > 0) ctx.send<Chosen>(from, { kind: "Chosen", slot, commands });
}
