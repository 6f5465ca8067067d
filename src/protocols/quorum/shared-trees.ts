import type { NodeId } from "../../runtime/index.ts";
import type { Copy } from "./copies.ts";
import { copyDigest, createMerkleTree, leafOf, type MerkleTree } from "./merkle-tree.ts";
import { homesOf } from "./placement.ts";
import type { QuorumState } from "./state.ts";

/** Returns the tree over the keys that both this node and `peer` replicate. The caller must not modify it. */
export function treeOf({ trees }: QuorumState, peer: NodeId): MerkleTree {
  return trees.get(peer) ?? createMerkleTree();
}

/**
 * Updates the trees shared with a key's other home replicas after its copy changes. Does nothing if anti-entropy is
 * disabled.
 */
export function updateTrees(
  state: QuorumState,
  key: string,
  before: Copy | undefined,
  after: Copy | undefined,
): void {
  if (state.options.antiEntropyIntervalUs === 0) return;
  const change = copyDigest(key, before) ^ copyDigest(key, after);
  const leaf = leafOf(key);
  for (const home of homesOf(state.placement, key)) {
    if (home === state.self) continue;
    let tree = state.trees.get(home);
    if (tree === undefined) state.trees.set(home, (tree = createMerkleTree()));
    tree[leaf]! ^= change;
  }
}
