import { toCanonicalJson, type NodeNames } from "../../runtime/index.ts";
import { describeRequest } from "../state-machines/key-value.ts";
import type { Copy } from "./copies.ts";
import { OWN_COPY, type AnyMessage } from "./messages.ts";

/** Returns a short summary of a message. */
export function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Write":
      return `${message.key} ${formatValues(message.copy)}${message.hintFor === OWN_COPY ? "" : `, for ${names(message.hintFor)}`}`;
    case "WriteReply":
      return "kept";
    case "Read":
      return `${message.key} ?`;
    case "ReadReply":
      return message.copy === null ? "nothing" : formatValues(message.copy);
    case "Repair":
      return `${message.key} ${formatValues(message.copy)}`;
    case "Handoff":
    case "HandoffReply":
      return message.entries.map(([key, copy]) => `${key} ${formatValues(copy)}`).join(", ");
    case "Digests":
      return `level ${message.level}, ${message.places.length} of the tree`;
    case "Leaves":
      return `ranges: ${message.leaves.length}, keys: ${message.entries.length}`;
    case "Request":
      return `${message.f} ${describeRequest(message)}`;
    case "Response":
      return message.outcome === "redirect" && message.leader !== undefined
        ? `redirect to ${names(message.leader)}`
        : message.outcome;
  }
}

function formatValues({ versions }: Copy): string {
  return versions.map(({ value }) => toCanonicalJson(value)).join(" and ");
}
