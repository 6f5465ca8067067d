import type { ClientRequest, Message, MessageStyle, NodeId } from "../../runtime/index.ts";

/**
 * A request forwarded to the node that executes it, which responds to the client directly.
 *
 * Forwarding is used instead of a redirect, which would count as a second attempt. After several attempts, a client no
 * longer treats an abort as a definite failure (decision 13).
 */
export interface Forward extends Message {
  readonly kind: "Forward";
  readonly client: NodeId;
  readonly request: ClientRequest;
}

export const FORWARD: MessageStyle = { family: "client" };
