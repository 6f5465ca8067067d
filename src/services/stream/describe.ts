import type { NodeDescription, NodeNames } from "../../runtime/index.ts";
import type { ConsumerGroup } from "./consumer-group.ts";
import { countFrom, countLost, type StreamState } from "./state.ts";

const MAX_LISTED_PARTITIONS = 16;

export function describeStream(state: StreamState, names: NodeNames): NodeDescription {
  const { groups, logs, appended } = state;
  const firsts = logs.map(({ first }) => first);
  return {
    brief: groups.map((group) => `${group.name} ${countFrom(state, group.done, firsts)} behind`).join(", "),
    rows: [
      ["messages", String(appended)],
      ...groups.map((group): [string, string] => [group.name, formatProgress(state, group, firsts)]),
      ...logs
        .slice(0, MAX_LISTED_PARTITIONS)
        .map(({ messages }, partition): [string, string] => [
          `partition ${partition}`,
          [
            `${messages.length} messages`,
            ...groups.map((group) => formatOffset(group, partition, names)),
          ].join(", "),
        ]),
    ],
    partitions: logs.map(({ messages }, partition) => ({
      end: messages.length,
      readers: groups.map(({ name, committed, done, owner, members }) => {
        const consumer = members[owner[partition]!];
        const offsets = { name, committed: committed[partition]!, done: done[partition]! };
        return consumer === undefined ? offsets : { ...offsets, consumer: names(consumer.node) };
      }),
    })),
  };
}

function formatProgress(state: StreamState, group: ConsumerGroup, firsts: readonly number[]): string {
  const { members, redelivered } = group;
  const lost = countLost(group, firsts);
  const present = members.filter(({ isIn }) => isIn).length;
  return [
    `${countFrom(state, group.done, firsts)} behind`,
    `${present} of ${members.length} consumers`,
    ...(redelivered > 0 ? [`${redelivered} redelivered`] : []),
    ...(lost > 0 ? [`${lost} lost`] : []),
  ].join(", ");
}

function formatOffset(
  { name, done, owner, members }: ConsumerGroup,
  partition: number,
  names: NodeNames,
): string {
  const member = members[owner[partition]!];
  return `${name} at ${done[partition]}: ${member === undefined ? "unassigned" : names(member.node)}`;
}
