import { pluralize } from "../../base/index.ts";
import { isSessionOf } from "../../rpc/index.ts";
import {
  pendingMessages,
  type ClientReply,
  type ClientRequest,
  type Cluster,
  type Message,
  type Node,
  type PendingUpdate,
} from "../../runtime/index.ts";
import { counterMetric, measureAt } from "./sampled-metrics.ts";
import type { Metric, RunView } from "./metric.ts";

/** Applies to every program that forwards messages asynchronously. */
export function messagesLost(): Metric {
  const metric = counterMetric(
    "messages-lost",
    "lost",
    "Messages that expired in a stream before a consumer group finished them, that waited only in the memory of a queue or stream when it crashed, or that were committed or acknowledged before delivery and whose consumer then failed or restarted. A consumer that crashed or timed out may already have made its calls, and these can still take effect; `updates-undelivered` counts what a store lacks. A message counts once for each consumer group that lost it. " +
      "It is a lower bound, and unknown instead of 0, while a delivery is unconfirmed: it has had no response, its message is no longer queued, and its consumer is not known to hold it. A delivery whose successful response was dropped stays unconfirmed.",
  );
  const reason =
    "some deliveries have had no response and their messages are no longer queued, so they may or may not be processed. Use `updates-undelivered` with a store behind the consumers";
  const isUnknown = (view: RunView): boolean => metric.compute(view) === 0 && countUnconfirmed(view) > 0;
  return {
    ...metric,
    scaling: undefined,
    compute: (view) => (isUnknown(view) ? null : metric.compute(view)),
    whyUnknown: (view) => (isUnknown(view) ? reason : undefined),
    bounds(value, view) {
      const unconfirmed = countUnconfirmed(view);
      if (value === null || unconfirmed === 0) return undefined;
      return { low: value, high: value + unconfirmed, reason: `but ${reason}` };
    },
    note(view) {
      const unconfirmed = countUnconfirmed(view);
      return unconfirmed === 0
        ? ""
        : `a lower bound: ${pluralize(unconfirmed, "delivery", "deliveries")} unconfirmed`;
    },
  };
}

/**
 * Counts the at-most-once deliveries whose outcome is unknown at the end of the run. The queue or stream has sent the
 * message and removed it, but the consumer may or may not have processed it.
 */
function countUnconfirmed(view: RunView): number {
  const { cluster, replicas, whole = view } = view;
  return cluster.nodes
    .filter(
      ({ id, program }) =>
        program.metrics?.measures?.["unconfirmed"] !== undefined && replicas?.has(id) !== false,
    )
    .reduce(
      (sum, node) =>
        sum + measureAt(node, "unconfirmed", whole.untilUs) + findMissingDeliveries(node, cluster).size,
      0,
    );
}

/**
 * Returns the IDs of the at-most-once deliveries from a queue or stream node that seem to have vanished. A delivery has
 * vanished if all of these hold:
 *
 * - The node is still waiting for the consumer's response.
 * - Neither the request nor a successful response is in the network.
 * - The consumer does not hold the request.
 */
export function findMissingDeliveries(
  { id: sender, program, state }: Node,
  cluster: Cluster,
): ReadonlySet<number> {
  const deliveries = state === undefined ? [] : (program.forwarding?.atMostOnceDeliveries?.(state) ?? []);
  if (deliveries.length === 0) return new Set();
  const consumers = new Map(deliveries.map(({ id, node }) => [id, node]));
  const onFound = (node: number, { session, id }: Pick<PendingUpdate, "session" | "id">): void => {
    if (
      session !== undefined &&
      isSessionOf(sender, session, cluster.nodes.length) &&
      consumers.get(id!) === node
    )
      consumers.delete(id!);
  };
  for (const { to, payload } of pendingMessages(cluster)) {
    const message = payload as Message;
    if (message.kind === "Request") onFound(to, message as ClientRequest);
    else if (message.kind === "Response" && to === sender && (message as ClientReply).outcome === "ok")
      consumers.delete((message as ClientReply).id);
  }
  for (const node of new Set(consumers.values())) {
    const consumer = cluster.nodes[node]!;
    if (consumer.state === undefined) continue;
    for (const request of consumer.program.forwarding?.pendingWrites?.(consumer.state, cluster.nowUs) ?? [])
      onFound(node, request);
  }
  return new Set(consumers.keys());
}
