import type { Context } from "../../runtime/index.ts";
import type { TopicPartition } from "./assignment.ts";
import { assignors } from "./assignors.ts";
import { commitAll } from "./commits.ts";
import type { ConsumerGroup } from "./consumer-group.ts";
import { deliverAll } from "./deliveries.ts";
import type { StreamState } from "./state.ts";

/** A stream has a single topic. */
const TOPIC = "";

/** Reassigns partitions after a membership change and pauses the affected ones for `rebalanceDuration`. */
export function rebalance(state: StreamState, group: ConsumerGroup, reason: string, ctx: Context): void {
  const { options, owner, isPaused } = group;
  commitAll(state, group, ctx);
  const before = owner.slice();
  assignPartitions(group);
  owner.forEach((member, partition) => {
    if (options.rebalance === "eager" || member !== before[partition]) isPaused[partition] = 1;
  });
  group.rebalances++;
  const memberCount = group.members.filter(({ isInGroup }) => isInGroup).length;
  ctx.annotate(
    "rebalance",
    `${group.name}: ${reason}; ${memberCount} of ${group.members.length} consumers`,
    memberCount,
  );
  ctx.setTimer("rebalance", options.rebalanceDuration, group.index);
}

/** Resumes deliveries after a rebalance. */
export function onRebalanced(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  group.isPaused.fill(0);
  deliverAll(state, group, ctx);
}

/** Assigns partitions to members with the group's assignor. */
export function assignPartitions({ members, owner, options }: ConsumerGroup): void {
  const present = Array.from(members.keys()).filter((index) => members[index]!.isInGroup);
  const previous = new Map(present.map((id) => [id, [] as TopicPartition[]]));
  owner.forEach((id, partition) => previous.get(id)?.push({ topic: TOPIC, partition }));
  const assignment = assignors[options.assignor](
    new Map([[TOPIC, owner.length]]),
    present.map((id) => ({ id, topics: [TOPIC] })),
    previous,
  );
  owner.fill(-1);
  for (const [id, own] of assignment) for (const { partition } of own) owner[partition] = id;
}
