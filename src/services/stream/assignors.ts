import {
  sortMembers,
  sortTopics,
  listPartitions,
  type Assignment,
  type Member,
  type TopicPartition,
  type Topics,
} from "./assignment.ts";
import { assignSticky } from "./sticky-assignor.ts";

/**
 * A strategy for assigning partitions to the members of a consumer group. Each partition goes to one subscriber of its
 * topic, or to none if there are no subscribers. Members are processed in id order, regardless of input order.
 *
 * Source: the documentation of Kafka's RangeAssignor, RoundRobinAssignor and StickyAssignor (3.2). Static membership
 * and racks are not modeled.
 */
export type Assignor = <Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
  /** The previous assignment. Used only by `sticky`. */
  previous?: Assignment<Id>,
) => Assignment<Id>;

export const assignors = {
  range: assignRange,
  "round-robin": assignRoundRobin,
  sticky: assignSticky,
} satisfies Record<string, Assignor>;

/** Splits each topic into contiguous ranges. If the split is uneven, the first members get one extra partition. */
function assignRange<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
): Assignment<Id> {
  const ordered = sortMembers(members);
  const assignment = new Map<Id, TopicPartition[]>(ordered.map(({ id }) => [id, []]));
  for (const [topic, partitions] of sortTopics(topics)) {
    const subscribers = ordered.filter((member) => member.topics.includes(topic));
    const perMember = Math.floor(partitions / subscribers.length);
    const remainder = partitions % subscribers.length;
    let partition = 0;
    subscribers.forEach(({ id }, index) => {
      const end = partition + perMember + (index < remainder ? 1 : 0);
      while (partition < end) assignment.get(id)!.push({ topic, partition: partition++ });
    });
  }
  return assignment;
}

/** Assigns all partitions round robin, skipping members that do not subscribe to the topic. */
function assignRoundRobin<Id extends string | number>(
  topics: Topics,
  members: readonly Member<Id>[],
): Assignment<Id> {
  const ordered = sortMembers(members);
  const assignment = new Map<Id, TopicPartition[]>(ordered.map(({ id }) => [id, []]));
  let turn = 0;
  for (const topicPartition of listPartitions(topics)) {
    if (!ordered.some((member) => member.topics.includes(topicPartition.topic))) continue;
    while (!ordered[turn % ordered.length]!.topics.includes(topicPartition.topic)) turn++;
    assignment.get(ordered[turn++ % ordered.length]!.id)!.push(topicPartition);
  }
  return assignment;
}
