import type { ClientRequest, Context, NodeId } from "../../runtime/index.ts";
import { answer, type Answer } from "../answer.ts";
import type { ServiceState } from "./state.ts";

/** The last request of a session that is for this process alone. */
export interface Taken {
  readonly id: number;
  answer: Answer | undefined;
}

/** True for a request that is not to be carried out here: it is for an earlier process, or came before. What was answered is answered again. */
export function isRepeat(
  { taken, occupancy }: ServiceState,
  client: NodeId,
  request: ClientRequest,
  ctx: Context,
): boolean {
  const { session, id, process } = request;
  if (process === undefined) return false;
  if (process !== occupancy.startUs) return true;
  const last = taken.get(session);
  if (last === undefined || id > last.id) {
    taken.set(session, { id, answer: undefined });
    return false;
  }
  if (id === last.id && last.answer !== undefined) answer(client, request, last.answer, ctx);
  return true;
}

/** Answers a request, and remembers the answer where it may be asked for again. */
export function reply(
  { taken }: ServiceState,
  client: NodeId,
  request: ClientRequest,
  result: Answer,
  ctx: Context,
  spent?: readonly number[],
): void {
  if (request.process !== undefined) {
    const last = taken.get(request.session);
    if (last?.id === request.id) last.answer = result;
  }
  answer(client, request, result, ctx, spent);
}
