import type { Durable, NodeId } from "../../runtime/index.ts";

/**
 * What the disk of a stream has of a group, by cell. Kafka's consumers know their positions themselves; here the stream keeps them, so
 * that its own restart does not set a consumer back that lives on.
 */
export const cells = {
  committed: (group: string, partition: number): string => `${group} ${partition}`,
  /** How far a partition was processed; none where each offset is committed at once. */
  position: (group: string, partition: number): string => `${group} ${partition} position`,
  /** The start of a member's process, or null while it is out of the group. */
  member: (group: string, node: NodeId): string => `${group} ${node} member`,
};

export interface Kept {
  readonly committed: Float64Array;
  readonly done: Float64Array;
  startOf(node: NodeId): number | null | undefined;
}

export function keptOf(group: string, partitions: readonly number[], disk: Durable["cells"]): Kept {
  const committed = Float64Array.from(partitions, (partition) =>
    Number(disk[cells.committed(group, partition)] ?? 0),
  );
  return {
    committed,
    done: committed.map((offset, partition) => Number(disk[cells.position(group, partition)] ?? offset)),
    startOf: (node) => disk[cells.member(group, node)] as number | null | undefined,
  };
}
