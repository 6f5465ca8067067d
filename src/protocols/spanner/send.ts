import type { Context, NodeId } from "../../runtime/index.ts";
import type { SpannerMessage } from "./messages.ts";
import type { SpannerState } from "./state.ts";

/** Sends a message. A message to this node bypasses the network and is handled after the current handler returns. */
export function sendMessage(state: SpannerState, to: NodeId, message: SpannerMessage, ctx: Context): void {
  if (to === state.self) state.inbox.push(message);
  else ctx.send<SpannerMessage>(to, message);
}

/**
 * Schedules the retransmission of a transaction's message. A single node needs none, because its messages to itself
 * cannot be lost.
 */
export function scheduleInquiry({ options }: SpannerState, number: number, ctx: Context): void {
  if (ctx.replicas.length > 1) ctx.setTimer("inquiry", options.retransmitIntervalUs, number);
}
