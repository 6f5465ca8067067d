import { queueUntilSynced, type Context } from "../../runtime/index.ts";
import { cells, type ConsumerGroup } from "./consumer-group.ts";
import { syncToken, type StreamState } from "./state.ts";

/** Schedules a partition's offset for the next commit, or commits it now if `commitInterval` is 0. */
export function scheduleCommit(
  state: StreamState,
  group: ConsumerGroup,
  partition: number,
  ctx: Context,
): void {
  const { commitInterval } = group.options;
  if (commitInterval === 0) {
    commit(state, group, partition, group.processedUpTo[partition]!, ctx);
    return;
  }
  group.uncommitted.add(partition);
  persistPosition(state, group, partition, ctx);
  setCommitTimer(group, ctx);
}

/** Starts the commit timer if there are uncommitted offsets. */
export function setCommitTimer(group: ConsumerGroup, ctx: Context): void {
  if (group.isCommitScheduled || group.uncommitted.size === 0) return;
  group.isCommitScheduled = true;
  ctx.setTimer("commit", group.options.commitInterval, group.index);
}

/**
 * Writes to disk how far the group has processed a partition (`processedUpTo`). This offset can be ahead of the
 * committed offset, and storing it keeps a restart of the stream from rewinding live consumers. Must be called whenever
 * `processedUpTo` changes without a commit.
 */
export function persistPosition(
  state: StreamState,
  group: ConsumerGroup,
  partition: number,
  ctx: Context,
): void {
  const { commit: when, commitInterval } = group.options;
  if (when === "before" || commitInterval === 0) return;
  ctx.disk.write(cells.position(group.name, partition), group.processedUpTo[partition]!);
  queueUntilSynced(state, undefined, ctx, syncToken);
}

/** Commits the offsets of all members, except those that have not responded to a commit request and so may be dead. */
export function commitAll(state: StreamState, group: ConsumerGroup, ctx: Context): void {
  const { members, owner } = group;
  commitWhere(state, group, (partition) => members[owner[partition]!]?.isCommitPending === false, ctx);
}

/** Commits the offsets of a member that is known to be alive. */
export function commitMember(
  state: StreamState,
  group: ConsumerGroup,
  memberIndex: number,
  ctx: Context,
): void {
  group.members[memberIndex]!.isCommitPending = false;
  commitWhere(state, group, (partition) => group.owner[partition] === memberIndex, ctx);
}

function commitWhere(
  state: StreamState,
  group: ConsumerGroup,
  shouldCommit: (partition: number) => boolean,
  ctx: Context,
): void {
  for (const partition of group.uncommitted) {
    if (!shouldCommit(partition)) continue;
    commit(state, group, partition, group.processedUpTo[partition]!, ctx);
    group.uncommitted.delete(partition);
  }
}

export function commit(
  state: StreamState,
  group: ConsumerGroup,
  partition: number,
  offset: number,
  ctx: Context,
): void {
  group.committed[partition] = offset;
  ctx.disk.write(cells.committed(group.name, partition), offset);
  queueUntilSynced(state, undefined, ctx, syncToken);
}
