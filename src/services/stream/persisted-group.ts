import type { Durable, NodeId } from "../../runtime/index.ts";

/**
 * The names of the disk cells that hold a group's state. Kafka consumers track their own positions. Here the stream
 * persists them, so that a stream restart does not rewind a live consumer.
 */
export const cells = {
  committed: (group: string, partition: number): string => `${group} ${partition}`,
  /** The processed offset of a partition. Absent if every offset is committed immediately. */
  position: (group: string, partition: number): string => `${group} ${partition} position`,
  /** The start time of a member's process, or null while it is not in the group. */
  member: (group: string, node: NodeId): string => `${group} ${node} member`,
};

export interface PersistedGroup {
  readonly committed: Float64Array;
  readonly processedUpTo: Float64Array;
  startOf(node: NodeId): number | null | undefined;
}

export function loadPersistedGroup(
  group: string,
  partitions: readonly number[],
  disk: Durable["cells"],
): PersistedGroup {
  const committed = Float64Array.from(partitions, (partition) =>
    Number(disk[cells.committed(group, partition)] ?? 0),
  );
  return {
    committed,
    processedUpTo: committed.map((offset, partition) =>
      Number(disk[cells.position(group, partition)] ?? offset),
    ),
    startOf: (node) => disk[cells.member(group, node)] as number | null | undefined,
  };
}
