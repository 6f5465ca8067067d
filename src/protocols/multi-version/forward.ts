import type { ClientRequest, Message, MessageStyle, NodeId } from "../../runtime/index.ts";

/**
 * A request forwarded to the node that executes it, which responds to the client directly.
 *
 * Forwarding is used instead of a redirect, because the client would count a redirect as a second attempt. After more
 * than one attempt, a client treats an abort as indeterminate, because an earlier attempt may have committed
 * (docs/decisions.md, decision 13).
 */
export interface Forward extends Message {
  readonly kind: "Forward";
  readonly client: NodeId;
  readonly request: ClientRequest;
}

export const FORWARD: MessageStyle = { family: "client" };
