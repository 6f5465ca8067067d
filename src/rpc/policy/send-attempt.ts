import type { Cancel, ClientRequest } from "../../runtime/index.ts";
import { sessionOf } from "../attempt.ts";
import type { RpcClient, Route } from "../rpc-client.ts";
import { createRequest } from "../request.ts";
import type { CallPolicy } from "./call-policy.ts";
import { hasOwnDeadline, type Attempt, type GuardedCall } from "./guarded-call.ts";

/**
 * Sends an attempt that has passed all layers and starts its timeout. If `nowUs` is undefined, as for a redirect, the
 * existing timeout continues.
 */
export function sendAttempt(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  route: Route,
  nowUs: number | undefined,
): void {
  const policy = caller.options.policy!;
  const session = sessionOf(caller, slot, route);
  caller.layers!.counts.attempts++;
  attempt.number = ++call.attempts;
  if (attempt.number > 1) caller.resent++;
  if (call.isReadOnly) caller.readsSent++;
  call.node = attempt.node;
  if (nowUs !== undefined) {
    attempt.sentUs = nowUs;
    attempt.dueUs =
      (policy.timeoutIncludesQueue ? attempt.startedUs : nowUs) + attemptTimeoutUs(policy, call);
  }
  const request = createRequest(session, call.id, attempt.number, call);
  if (caller.options.hasToken === true) request.token = caller.tokens.get(slot) ?? null;
  const { tenant, priority } = call.origin ?? caller.options;
  if (tenant !== undefined) request.tenant = tenant;
  if (priority !== undefined) request.priority = priority;
  if (call.origin?.isResent) request.isResent = true;
  if (policy.propagateDeadline) {
    const remainingUs = Math.min(attempt.dueUs, call.untilUs) - route.ctx.monotonicTime();
    if (remainingUs < Infinity) {
      request.deadlineUs = Math.max(0, remainingUs);
      if (attempt.dueUs < call.untilUs) caller.layers!.triggered["timeout.sent"] = true;
      else if (hasOwnDeadline(call, policy)) caller.layers!.triggered["deadline.sent"] = true;
    }
  }
  route.ctx.send<ClientRequest>(attempt.node, request);
}

/** Returns the timeout of the attempts in a call's current round, in microseconds. */
export function attemptTimeoutUs(
  { timeoutUs, timeoutMultipliers }: CallPolicy,
  { rounds }: GuardedCall,
): number {
  return timeoutUs * timeoutMultipliers[Math.min(rounds, timeoutMultipliers.length) - 1]!;
}

/** Sends `Cancel` for an abandoned attempt if the policy propagates cancellation and the server supports it. */
export function cancel(
  caller: RpcClient,
  slot: number,
  call: GuardedCall,
  attempt: Attempt,
  route: Route,
): void {
  const { policy, canCancel } = caller.options;
  if (!policy!.propagateCancellation || canCancel !== true || attempt.number === 0) return;
  caller.layers!.triggered.propagateCancellation = true;
  const session = sessionOf(caller, slot, route);
  route.ctx.send<Cancel>(attempt.node, { kind: "Cancel", session, id: call.id, attempt: attempt.number });
}
