// Keeps histories sound when the network duplicates a request. A `fail` in a history means that the operation had no effect, but a
// server that rejects one copy cannot know whether the other copy is executed.
import type { ClientRequest, Message } from "../program/program.ts";

/** Returns the message to deliver as one copy of a duplicated message. */
export function markCopy(message: Message, copy: 1 | 2): Message | ClientRequest {
  return message.kind === "Request" ? { ...(message as ClientRequest), copy } : message;
}

/** Returns the outcome to report for a request that failed, if another copy of it could have succeeded. */
export function failureOutcome({ f, copy }: ClientRequest): "fail" | "info" {
  return copy !== undefined && f !== "read" ? "info" : "fail";
}
