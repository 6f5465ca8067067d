import type { ClientRequest, Context, MicroOperation, NodeId } from "../../runtime/index.ts";
import { respondIfFinished } from "../multi-version/finished-requests.ts";
import type { Forward } from "../multi-version/forward.ts";
import { stepsOf, unsupported } from "../multi-version/requests.ts";
import type { Transaction, TransactionalState } from "./state.ts";
import { scheduleStep } from "./steps.ts";

/** Starts a transaction for a client request, unless the request is already finished or in flight. */
export function onRequest(
  state: TransactionalState,
  from: NodeId,
  request: ClientRequest,
  ctx: Context,
): void {
  const steps = stepsOf(request);
  if (steps === undefined) {
    ctx.respond(from, unsupported(request));
    return;
  }
  if (!state.isPrimary) {
    ctx.send<Forward>(ctx.replicas[0]!, { kind: "Forward", client: from, request });
    return;
  }
  if (respondIfFinished(state.ended, request, from, ctx) || isInFlight(state, request)) return;
  begin(state, from, request, steps, ctx);
}

function isInFlight({ active }: TransactionalState, { session, id }: ClientRequest): boolean {
  for (const { request } of active.values()) if (request.session === session && request.id >= id) return true;
  return false;
}

function begin(
  state: TransactionalState,
  client: NodeId,
  request: ClientRequest,
  steps: readonly MicroOperation[],
  ctx: Context,
): void {
  const number = ++state.begun;
  const transaction: Transaction = {
    number,
    client,
    request,
    steps,
    results: [],
    writes: new Map(),
    snapshot: state.clock,
    status: "running",
  };
  if (state.active.size > 0) state.hasOverlap = true;
  state.active.set(number, transaction);
  scheduleStep(state, transaction, ctx);
}
