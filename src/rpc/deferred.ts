/** Requests that a component acknowledges first and passes on later: in a queue, stream, outbox or write-behind cache. */
import { withFields } from "../base/index.ts";
import type { ClientRequest, Operation } from "../runtime/index.ts";
import type { RequestContext } from "./call.ts";
import { idempotencyKeyOf } from "./deduplication.ts";
import { contextOf } from "./server.ts";

/** The stored form of a deferred request. Plain data. */
export interface DeferredRequest extends Omit<Operation, "epoch"> {
  readonly idempotencyKey: number;
  readonly context: RequestContext | undefined;
}

/**
 * Returns a request's operation and the context to keep for the later call. The deadline, cancellation and session
 * tokens are dropped, because the caller does not wait for that call.
 */
export function deferRequest(request: ClientRequest): DeferredRequest {
  const { f, key, value, operationId, endpoint, compensates, batchSize, fence, scans } = request;
  const context = contextOf({ request, arrivedUs: 0 }, false);
  return {
    f,
    key,
    value,
    operationId,
    endpoint,
    idempotencyKey: idempotencyKeyOf(request),
    compensates,
    batchSize,
    fence,
    scans,
    context: context && { ...context, untilUs: Infinity, tokens: undefined },
  } satisfies Record<keyof DeferredRequest, unknown>;
}

const FIRST_CALL: RequestContext = { untilUs: Infinity, isDeferred: true };

/** Returns the context of a call that passes on a deferred request. See `RequestContext` for the other parameters. */
export function deferredContext(
  { context }: DeferredRequest,
  isResent: boolean,
  process?: number,
): RequestContext {
  return context === undefined && !isResent && process === undefined
    ? FIRST_CALL
    : withFields(context ?? {}, { untilUs: Infinity, isDeferred: true, isResent, process });
}
