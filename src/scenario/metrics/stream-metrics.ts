import type { Metric } from "./metric.ts";
import { count, highest, timeUntil } from "./service-metrics.ts";

/** Numbers of queues and streams, from their samples. Where a stream has several groups of consumers, each message counts once for each. */
export const streamMetrics: readonly Metric[] = [
  count(
    "messages processed",
    "processed",
    "Messages of queues and streams that consumers have processed, including redeliveries. A stream does not count the results of a consumer that has left its group.",
  ),
  count(
    "messages redelivered",
    "redelivered",
    "Messages that were sent to a consumer, and had been sent to one before.",
  ),
  count(
    "messages lost",
    "lost",
    "Messages that a stream dropped before a consumer group got them, that waited only in the memory of a queue or stream when it crashed, or that were committed or acknowledged and then not processed.",
  ),
  count("rebalances", "rebalances", "Times that consumers came into a group or left it."),
  highest("lag max", "lag", "", "The most retained messages that a group had not processed."),
  highest("message age max", "age", "ms", "The greatest age of a message that a group had not processed."),
  timeUntil("lag", "so many messages are not processed"),
];
