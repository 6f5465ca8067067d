import { valueAt } from "../../base/index.ts";
import type { Measure } from "../../cluster/index.ts";
import { busyIn, type ConsumerGroup } from "./consumer-group.ts";
import { lagOf, type StreamState } from "./state.ts";

type Measured = Measure & { of(state: StreamState, nowUs: number): number };

const level = (says: string, of: Measured["of"]): Measured => ({ kind: "level", says, of });
const ofGroups = (says: string, of: (group: ConsumerGroup) => number): Measured => ({
  kind: "total",
  says,
  of: ({ groups }) => groups.reduce((sum, group) => sum + of(group), 0),
});

/** The numbers of a stream over time, over all its groups. */
export const streamMeasures = {
  arrived: {
    kind: "total",
    says: "messages that clients have sent",
    of: ({ appended, restored }) => appended - restored,
  },
  delivered: ofGroups("messages sent to consumers, repeated ones too", ({ delivered }) => delivered),
  redelivered: ofGroups("of these, the ones that were repeated", ({ redelivered }) => redelivered),
  processed: {
    ...ofGroups("messages that a consumer has processed", ({ processed }) => processed),
    role: "completed",
  },
  lost: { ...ofGroups("messages that a group has skipped", ({ lost }) => lost), role: "dropped" },
  rebalances: ofGroups("times that consumers came or went", ({ rebalances }) => rebalances),
  lag: level("messages that a group has not processed, of the group that is furthest behind", (state) =>
    Math.max(0, ...state.groups.map((group) => lagOf(state, group))),
  ),
  age: level("age of the oldest of these, µs", (state, nowUs) =>
    Math.max(0, ...state.groups.map((group) => oldestUs(state, group, nowUs))),
  ),
  waiting: {
    ...level("messages that have yet to be sent to a consumer", ({ groups, appended }) =>
      groups.reduce((sum, { next }) => sum + next.reduce((left, offset) => left - offset, appended), 0),
    ),
    role: "backlog",
  },
  busy: level("messages that consumers work on", ({ groups }) =>
    groups.reduce((sum, group) => sum + busyIn(group), 0),
  ),
  slots: level("messages that consumers may have at once", ({ groups, logs }) =>
    groups.reduce((sum, { options }) => sum + options.inFlight * logs.length, 0),
  ),
} satisfies Readonly<Record<string, Measured>>;

const all: readonly Measured[] = Object.values(streamMeasures);

export function measureStream(state: StreamState, nowUs: number): readonly number[] {
  return all.map(({ of }) => of(state, nowUs));
}

/** The age of the oldest message that a group has not processed; 0 without one. */
function oldestUs({ logs }: StreamState, { done }: ConsumerGroup, nowUs: number): number {
  let atUs = nowUs;
  logs.forEach(({ messages, first }, partition) => {
    const offset = Math.max(first, done[partition]!);
    if (offset < messages.length) atUs = Math.min(atUs, valueAt(messages, offset)!.atUs);
  });
  return nowUs - atUs;
}
