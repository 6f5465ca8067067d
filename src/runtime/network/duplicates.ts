// Keeps histories sound when the network duplicates a request. A `fail` in a history means that the operation had no effect, but a
// server that rejects one copy cannot know whether the other copy is executed.
import type { ClientRequest, Message } from "../program/program.ts";

/** Returns the message to deliver as one copy of a duplicated message. */
export function markCopy(message: Message, copy: 1 | 2): Message | ClientRequest {
  return message.kind === "Request" ? { ...(message as ClientRequest), copy } : message;
}

/**
 * Returns the history outcome for a request that failed: `info` (indeterminate) for a duplicated request other than a
 * read, because the other copy may succeed, and otherwise `fail`.
 */
export function failureOutcome({ f, copy }: ClientRequest): "fail" | "info" {
  return copy !== undefined && f !== "read" ? "info" : "fail";
}
