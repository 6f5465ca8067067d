import type { Context } from "../../runtime/index.ts";
import type { TopicPartition } from "./assignment.ts";
import { assignors } from "./assignors.ts";
import { commitAll } from "./commits.ts";
import type { ConsumerGroup } from "./consumer-group.ts";
import { deliverAll } from "./deliveries.ts";
import type { StreamState } from "./state.ts";

/** A stream is one topic. */
const TOPIC = "";

/** Members have come or gone: partitions are shared anew, and those concerned stand still for a while. */
export function rebalance(state: StreamState, group: ConsumerGroup, why: string, ctx: Context): void {
  const { options, owner, isStill } = group;
  commitAll(state, group, ctx);
  const before = owner.slice();
  sharePartitions(group);
  owner.forEach((member, partition) => {
    if (options.rebalance === "eager" || member !== before[partition]) isStill[partition] = 1;
  });
  group.rebalances++;
  const left = group.members.filter(({ isIn }) => isIn).length;
  ctx.note("rebalance", `${group.name}: ${why}; ${left} of ${group.members.length} consumers`, left);
  ctx.setTimer("rebalance", options.rebalanceDuration, group.index);
}

/** A rebalance is over. */
export function onRebalanced(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  group.isStill.fill(0);
  deliverAll(state, group, ctx);
}

/** Gives each partition to a member, by the group's assignor. */
export function sharePartitions({ members, owner, options }: ConsumerGroup): void {
  const present = Array.from(members.keys()).filter((place) => members[place]!.isIn);
  const previous = new Map(present.map((id) => [id, [] as TopicPartition[]]));
  owner.forEach((id, partition) => previous.get(id)?.push({ topic: TOPIC, partition }));
  const shared = assignors[options.assignor](
    new Map([[TOPIC, owner.length]]),
    present.map((id) => ({ id, topics: [TOPIC] })),
    previous,
  );
  owner.fill(-1);
  for (const [id, own] of shared) for (const { partition } of own) owner[partition] = id;
}
