import type { ClientReply, ClientRequest, NodeNames } from "../../runtime/index.ts";
import { describeRequest } from "../state-machines/key-value.ts";

/** Returns a short summary of a client request or response. */
export function describeClientMessage(message: ClientRequest | ClientReply, names: NodeNames): string {
  if (message.kind === "Request") return `${message.f} ${describeRequest(message)}`;
  return message.outcome === "redirect" && message.leader !== undefined
    ? `redirect to ${names(message.leader)}`
    : message.outcome;
}
