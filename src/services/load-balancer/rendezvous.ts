/**
 * Weighted rendezvous hashing (Thaler & Ravishankar 1998; Schindelhauer & Schomaker 2005). For each key, every backend
 * has an independent score that is exponentially distributed with its weight as the rate. The lowest score in rotation
 * wins. Scores do not depend on the rotation, so a backend that leaves it moves only its own keys.
 *
 * To avoid scoring every backend, scores are generated down the pool's tree. A subtree's lowest score belongs to either
 * child, in proportion to its weight. The other child's lowest score exceeds it by an exponential amount, because that
 * distribution is memoryless.
 *
 * The generation starts at the subtrees with the leaves 0, 1, 2–3, 4–7 and so on, and unused leaves have a weight of 1.
 * A backend's scores are therefore the same in a fleet with more backends of the default weight.
 */
import { hashToUnit, ln } from "../../base/index.ts";
import { hasMembers, type Pool } from "./pool.ts";

/** Returns one candidate's score for a key. Use it if there are few enough candidates to score all of them. */
export function rendezvousScore(candidate: string | number, key: string, weight = 1): number {
  return -ln(hashToUnit(`${candidate} ${key}`)) / weight;
}

/** Returns the configured weight of each node of a pool's tree, including backends that are out of rotation. */
export function weightTreeOf(
  { backends, firstLeaf }: Pool,
  all: readonly { readonly weight: number }[],
): Float64Array {
  const weights = new Float64Array(2 * firstLeaf).fill(1);
  backends.forEach((backend, at) => (weights[firstLeaf + at] = all[backend]?.weight ?? 1));
  for (let node = firstLeaf - 1; node > 0; node--)
    weights[node] = weights[2 * node]! + weights[2 * node + 1]!;
  return weights;
}

/**
 * Returns the member of a pool that has the lowest score for a key. The pool must have a member.
 *
 * @param weights - The result of `weightTreeOf` for this pool.
 */
export function rendezvous(key: string, pool: Pool, weights: Float64Array): number {
  const { firstLeaf, backends } = pool;
  let winner: number | undefined;
  let lowest = Infinity;
  /** Hashes the key and a node to (0, 1). The node's in-order number does not depend on the size of the tree. */
  const uniform = (purpose: string, node: number): number => {
    const leaves = firstLeaf >> (31 - Math.clz32(node));
    return hashToUnit(`${purpose}${2 * (node * leaves - firstLeaf) + leaves} ${key}`);
  };
  const canWin = (node: number, score: number): boolean =>
    (winner === undefined || score < lowest) && hasMembers(pool, node);
  const visitAbove = (node: number, score: number): void => {
    if (canWin(node, score)) visit(node, score - ln(uniform("score", node)) / weights[node]!);
  };
  const visit = (node: number, score: number): void => {
    if (!canWin(node, score)) return;
    if (node >= firstLeaf) {
      winner = backends[node - firstLeaf];
      lowest = score;
      return;
    }
    const child = uniform("child", node) < weights[2 * node]! / weights[node]! ? 2 * node : 2 * node + 1;
    visit(child, score);
    visitAbove(child ^ 1, score);
  };
  for (let left = 2; left <= firstLeaf; left *= 2) visitAbove(left + 1, 0);
  visitAbove(firstLeaf, 0);
  return winner!;
}
