// TEMPORARY: only the queue and the stream still use this file. Delete it when they use the RPC client.
import type { ClientRequest, NodeId, Operation } from "../runtime/index.ts";

export const MAX_DOWNSTREAM_SYSTEMS = 16;
const SESSION_STEP = -65_536;
export const initialCallId = (nowUs: number): number => nowUs;
const firstSession = (node: NodeId, index: number): number =>
  -1 - (node * MAX_DOWNSTREAM_SYSTEMS + index) + 8192 * SESSION_STEP;
export const sessionAt = (node: NodeId, index: number, slot: number): number =>
  firstSession(node, index) + slot * SESSION_STEP;
export const sessionSlot = (session: number, node: NodeId, index: number): number =>
  (session - firstSession(node, index)) / SESSION_STEP;
export const isSessionOf = (node: NodeId, session: number): boolean =>
  session < 8192 * SESSION_STEP &&
  Math.floor(((-1 - session) % SESSION_STEP) / MAX_DOWNSTREAM_SYSTEMS) === node;
export function createRequest(
  session: number,
  id: number,
  attempt: number | undefined,
  { f, key, value, operationId }: Operation,
): { -readonly [field in keyof ClientRequest]: ClientRequest[field] } {
  return attempt === undefined
    ? { kind: "Request", session, id, f, key, value, operationId }
    : { kind: "Request", session, id, attempt, f, key, value, operationId };
}
