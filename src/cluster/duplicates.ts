// Keeps histories sound when the network duplicates a request. A `fail` in a history means that the operation had no effect, but a
// server that rejects one copy cannot know whether the other copy is executed.
import type { ClientRequest, Message } from "./program.ts";

/** Returns the message to deliver as both copies of a duplicated message. */
export function markDuplicated(message: Message): Message | ClientRequest {
  return message.kind === "Request" ? { ...(message as ClientRequest), isDuplicated: true } : message;
}

/** Returns the outcome to report for a request that failed, if another copy of it could have succeeded. */
export function failureOutcome({ f, isDuplicated }: ClientRequest): "fail" | "info" {
  return isDuplicated === true && f !== "read" ? "info" : "fail";
}
