import { textWidth } from "../../shared/components/fit-text.ts";
import { addToGroup } from "../../../base/index.ts";

/** The sides of one active partition. A node on none of the sides can reach all of them. */
export type Partition = readonly (readonly number[])[];

export interface PartitionSides {
  /**
   * The sides of the network partition. Each side is a list of replicas that can all reach each other. Replicas on
   * different sides cannot reach each other. Without a partition, there is one side with all replicas.
   */
  readonly sides: readonly (readonly number[])[];
  /** Bridges: replicas that can reach several sides and belong to none of them. */
  readonly bridges: readonly number[];
}

/** Returns whether an active partition puts two nodes on different sides. */
function isCut(a: number, b: number, partitions: readonly Partition[]): boolean {
  return partitions.some((sides) => {
    const [sideA, sideB] = [a, b].map((node) => sides.findIndex((side) => side.includes(node)));
    return sideA !== sideB && sideA !== -1 && sideB !== -1;
  });
}

/**
 * Groups the replicas into the sides of the active network partitions. A replica that can reach two nodes that cannot
 * reach each other is a bridge and belongs to no side.
 */
export function partitionSides(
  replicas: readonly number[],
  partitions: readonly Partition[],
): PartitionSides {
  if (partitions.length === 0) return { sides: [replicas], bridges: [] };
  const reached = new Map(
    replicas.map((node) => [node, replicas.filter((other) => !isCut(node, other, partitions))]),
  );
  const sides = new Map<string, number[]>();
  const bridges: number[] = [];
  for (const node of replicas) {
    const reachable = reached.get(node)!;
    if (reachable.some((a) => reachable.some((b) => isCut(a, b, partitions)))) {
      bridges.push(node);
      continue;
    }
    // Nodes on the same side can reach exactly the same nodes, so that list serves as the key of the side.
    const key = reachable.join();
    addToGroup(sides, key, node);
  }
  return sides.size < 2 ? { sides: [replicas], bridges: [] } : { sides: [...sides.values()], bridges };
}

/**
 * Returns the bridges (replicas that can reach several sides) that every node of `side` can reach. They count toward
 * that side's majority.
 */
export function bridgesOf(
  side: readonly number[],
  bridges: readonly number[],
  partitions: readonly Partition[],
): number[] {
  return bridges.filter((bridge) => !side.some((node) => isCut(node, bridge, partitions)));
}

/**
 * Returns the replica next to which a client is drawn: the one that it contacts first, unless a partition separates
 * them. It is then one that the client can reach.
 */
export function homeOf(
  client: number,
  contact: number,
  sides: PartitionSides["sides"],
  partitions: readonly Partition[],
): number {
  const replicas = sides.flat();
  const reached = replicas.filter((node) => !isCut(client, node, partitions));
  const candidates = reached.length > 0 ? reached : replicas;
  return candidates.includes(contact) ? contact : candidates[client % candidates.length]!;
}

/**
 * Counts of the replicas that are available to one side of a network partition. Down and paused replicas are
 * unavailable.
 */
export interface SideCount {
  /** Number of replicas on the side, and how many of them are up. */
  readonly own: number;
  readonly ownUp: number;
  /** Names of the running replicas that this side can reach but that belong to no side (bridges). */
  readonly bridges: readonly string[];
  /** Number of replicas in the cluster. */
  readonly total: number;
  readonly needsMajority: boolean;
}

/** Maximum number of bridges that a caption names. Any more are shown as a count. */
const MAX_NAMED_BRIDGES = 2;

/** Returns as much of a caption, such as `2 of 5, no majority`, as fits in `width`. */
export function formatSideCaption(
  { own, ownUp, bridges, total, needsMajority }: SideCount,
  width: number,
): string {
  const reached = ownUp + bridges.length;
  const named = bridges.length > MAX_NAMED_BRIDGES ? `${bridges.length} bridge nodes` : bridges.join(" ");
  const count = `${reached} of ${total}${ownUp < own ? " up" : ""}${named === "" ? "" : ` with ${named}`}`;
  const full = needsMajority ? `${count}, ${reached * 2 > total ? "a" : "no"} majority` : count;
  // Digits, spaces and punctuation make this text narrower than average.
  return [full, count].find((text) => textWidth(text, 11) <= width) ?? "";
}
