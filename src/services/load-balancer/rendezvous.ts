/**
 * Weighted rendezvous hashing (Thaler & Ravishankar 1998; Schindelhauer & Schomaker 2005). For each key, every backend
 * has an independent score that is exponentially distributed with its weight as the rate. The lowest score in rotation
 * wins. Scores do not depend on the rotation, so a backend that leaves it moves only its own keys.
 *
 * To avoid scoring every backend, scores are generated from the root of the pool's tree down. A subtree's lowest score
 * belongs to either child, in proportion to its weight. The other child's lowest score exceeds it by an exponential
 * amount, because that distribution is memoryless.
 */
import { hashText, ln } from "../../base/index.ts";
import { hasMembers, type Pool } from "./pool.ts";

/** Returns the configured weight of each node of a pool's tree, including backends that are out of rotation. */
export function weightTreeOf(
  { backends, firstLeaf }: Pool,
  all: readonly { readonly weight: number }[],
): Float64Array {
  const weights = new Float64Array(2 * firstLeaf);
  backends.forEach((backend, at) => (weights[firstLeaf + at] = all[backend]!.weight));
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
  let winner: number | undefined;
  let lowest = Infinity;
  const canWin = (node: number, score: number): boolean =>
    (winner === undefined || score < lowest) && hasMembers(pool, node);
  const visit = (node: number, score: number): void => {
    if (!canWin(node, score)) return;
    if (node >= pool.firstLeaf) {
      winner = pool.backends[node - pool.firstLeaf];
      lowest = score;
      return;
    }
    const first = uniformOf(key, 2 * node) < weights[2 * node]! / weights[node]! ? 2 * node : 2 * node + 1;
    const second = first ^ 1;
    visit(first, score);
    if (canWin(second, score)) visit(second, score - ln(uniformOf(key, 2 * node + 1)) / weights[second]!);
  };
  visit(1, 0);
  return winner!;
}

/** Hashes a key and a number to (0, 1). */
function uniformOf(key: string, draw: number): number {
  return (hashText(`${draw} ${key}`) + 0.5) / 0x1_0000_0000;
}
