import type { ClientRequest, Message, MessageStyle, NodeId } from "../../runtime/index.ts";

/**
 * A request forwarded to the node that executes it, which responds to the client directly.
 *
 * A redirect would count as a second attempt, and a client does not treat an abort as definite after several attempts
 * (decision 13).
 */
export interface Forward extends Message {
  readonly kind: "Forward";
  readonly client: NodeId;
  readonly request: ClientRequest;
}

export const FORWARD: MessageStyle = { family: "client" };
