/** Records spans for a call's waits for a bulkhead or a connection. Deadlock detection uses these spans. */
import { NO_SPAN } from "../runtime/index.ts";
import { edgeOf, type Attempt, type Call, type Caller } from "./call.ts";
import type { Permit } from "./policy/layers.ts";
import { userOf } from "./users.ts";

/** Returns the parent of an attempt's spans. */
export function parentSpanOf({ permit, context }: Call, { traced }: Attempt): number {
  return (traced ?? permit?.traced)?.span ?? context?.span ?? NO_SPAN;
}

/** Ends or starts the `wait` or `hold` span of a permit, if its state in the bulkhead has changed. */
export function traceBulkhead(caller: Caller, call: Call, permit: Permit, error?: string): void {
  const { ctx } = caller;
  const { bulkheadState: state, traced } = permit;
  if (!ctx.recordsSpans || state === (traced?.state ?? "outside")) return;
  const { to, policy, isProbe } = edgeOf(caller, call).options;
  if (traced !== undefined) ctx.endSpan(traced.span, error);
  permit.traced = undefined;
  if (state === "outside" || isProbe === true) return;
  const span = ctx.startSpan({
    kind: "internal",
    name: state === "waits" ? "wait" : "hold",
    parent: call.context?.span ?? NO_SPAN,
    attributes: {
      resource: to === undefined ? "bulkhead" : `bulkhead for ${to}`,
      instance: call.edge + userOf(caller.rpc, call),
      size: policy.bulkhead!.maxConcurrent,
    },
  });
  permit.traced = { state, span };
}

/**
 * Starts the span of an attempt's wait for a connection. The holders of a node's connections are the client spans of
 * the attempts sent to that node.
 */
export function traceConnectionWait(caller: Caller, call: Call, attempt: Attempt): void {
  const { ctx, selector } = caller;
  if (!ctx.recordsSpans || edgeOf(caller, call).options.isProbe === true) return;
  const { nodes, limit } = selector!.awaitedConnections(call);
  attempt.span = ctx.startSpan({
    kind: "internal",
    name: "wait",
    parent: parentSpanOf(call, attempt),
    attributes: { resource: "connections", size: limit, peers: nodes.join(" ") },
  });
}
