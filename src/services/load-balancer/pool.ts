import { countLeading } from "../../base/index.ts";

/**
 * A set of backends, indexed by a segment tree so that every query and update takes logarithmic time. Plain data.
 *
 * Each node of the tree summarizes a range of `backends`. Node 1 is the root, the children of node i are 2i and 2i + 1,
 * and the leaves start at `firstLeaf`.
 */
export interface Pool {
  /** The indexes of the backends that can be members, in ascending order. */
  readonly backends: readonly number[];
  readonly firstLeaf: number;
  /** `FIELDS` numbers per node. */
  readonly tree: Float64Array;
}

/** What a pool stores about a member. */
export interface Member {
  /** Whether the backend has a free connection. The other fields count only if it has. */
  readonly isOpen: boolean;
  readonly isWarming: boolean;
  readonly weight: number;
  readonly load: number;
  /** Breaks ties in `load`. The lowest comes first. */
  readonly pass: number;
}

/** The fields of a node. The first four are sums, and the last two are those of the least loaded open member. */
export const MEMBERS = 0;
export const OPEN = 1;
export const WARMING = 2;
export const WEIGHT = 3;
const LOAD = 4;
const PASS = 5;
const FIELDS = 6;

/** Creates a pool in linear time. `memberOf` returns undefined for a backend that is not a member. */
export function createPool(
  backends: readonly number[],
  memberOf: (backend: number) => Member | undefined,
): Pool {
  const firstLeaf = 1 << (32 - Math.clz32(backends.length - 1));
  const tree = new Float64Array(2 * firstLeaf * FIELDS);
  for (let at = 0; at < firstLeaf; at++)
    writeLeaf(tree, firstLeaf + at, at < backends.length ? memberOf(backends[at]!) : undefined);
  for (let node = firstLeaf - 1; node > 0; node--) summarize(tree, node);
  return { backends, firstLeaf, tree };
}

/** Adds or updates a member, or removes it if `member` is undefined. Ignores a backend that is not in `backends`. */
export function setMember(pool: Pool, backend: number, member: Member | undefined): void {
  const at = positionOf(pool, backend);
  if (pool.backends[at] !== backend) return;
  writeLeaf(pool.tree, pool.firstLeaf + at, member);
  let node = (pool.firstLeaf + at) >> 1;
  while (node > 0 && summarize(pool.tree, node)) node >>= 1;
}

/** Returns the sum of a field over all members. */
export function totalOf({ tree }: Pool, field: number): number {
  return tree[FIELDS + field]!;
}

/** Returns whether a backend counts toward `MEMBERS` or `OPEN`. */
export function includes(pool: Pool, field: number, backend: number): boolean {
  const at = positionOf(pool, backend);
  return pool.backends[at] === backend && pool.tree[(pool.firstLeaf + at) * FIELDS + field]! > 0;
}

/** Returns whether the range of a node of the tree contains a member. */
export function hasMembers({ tree }: Pool, node: number): boolean {
  return tree[node * FIELDS + MEMBERS]! > 0;
}

/** Lists the backends that count toward `MEMBERS` or `OPEN`, in ascending order. */
export function listOf(pool: Pool, field: number): number[] {
  const found: number[] = [];
  for (let rank = 0; rank < totalOf(pool, field); rank++) found.push(findBySum(pool, field, rank));
  return found;
}

/**
 * Returns the first backend at which the running sum of a field exceeds `sum`. For a count, this is the backend of rank
 * `sum`. The field's total must be positive.
 */
export function findBySum({ backends, firstLeaf, tree }: Pool, field: number, sum: number): number {
  let remaining = sum;
  let node = 1;
  while (node < firstLeaf) {
    node *= 2;
    const left = tree[node * FIELDS + field]!;
    // Rounding errors in the weights must not lead into an empty subtree.
    if (remaining < left || tree[(node + 1) * FIELDS + field] === 0) continue;
    remaining -= left;
    node++;
  }
  return backends[node - firstLeaf]!;
}

/** Returns the first of the least loaded open members, starting at the backend `from` and wrapping around. One must exist. */
export function nextLeastLoaded(pool: Pool, from: number): number {
  const { backends, firstLeaf, tree } = pool;
  const least = tree[FIELDS + LOAD]!;
  const at = positionOf(pool, from);
  let node = at < backends.length ? firstLeaf + at : 1;
  while (tree[node * FIELDS + LOAD] !== least) {
    // Move to the largest subtree that starts right after this one. After the last leaf, that is the root.
    node++;
    while (node % 2 === 0) node >>= 1;
  }
  while (node < firstLeaf) node = tree[2 * node * FIELDS + LOAD] === least ? 2 * node : 2 * node + 1;
  return backends[node - firstLeaf]!;
}

/** Lists the least loaded open members in ascending order, in linear time. One must exist. */
export function allLeastLoaded({ backends, firstLeaf, tree }: Pool): number[] {
  return backends.filter((_, at) => tree[(firstLeaf + at) * FIELDS + LOAD] === tree[FIELDS + LOAD]);
}

/** Returns the least loaded open member with the lowest `pass`. One must exist. */
export function earliestLeastLoaded({ backends, firstLeaf, tree }: Pool): number {
  let node = 1;
  while (node < firstLeaf) node = betterChild(tree, node);
  return backends[node - firstLeaf]!;
}

/** Returns the position of the first element of `backends` that is at least `backend`. */
function positionOf({ backends }: Pool, backend: number): number {
  // In the pool of all backends, each element equals its position.
  if (backends[backend] === backend) return backend;
  return countLeading(backends.length, (at) => backends[at]! < backend);
}

function writeLeaf(tree: Float64Array, node: number, member: Member | undefined): void {
  const at = node * FIELDS;
  const isOpen = member?.isOpen === true;
  tree[at + MEMBERS] = member === undefined ? 0 : 1;
  tree[at + OPEN] = isOpen ? 1 : 0;
  tree[at + WARMING] = isOpen && member.isWarming ? 1 : 0;
  tree[at + WEIGHT] = isOpen ? member.weight : 0;
  tree[at + LOAD] = isOpen ? member.load : Infinity;
  tree[at + PASS] = isOpen ? member.pass : Infinity;
}

/** Recomputes a node from its children, and returns whether it changed. */
function summarize(tree: Float64Array, node: number): boolean {
  const at = node * FIELDS;
  const best = betterChild(tree, node) * FIELDS;
  let hasChanged = false;
  for (let field = 0; field < FIELDS; field++) {
    const value = field < LOAD ? tree[2 * at + field]! + tree[2 * at + FIELDS + field]! : tree[best + field]!;
    hasChanged ||= value !== tree[at + field];
    tree[at + field] = value;
  }
  return hasChanged;
}

function betterChild(tree: Float64Array, node: number): number {
  const left = 2 * node * FIELDS;
  const right = left + FIELDS;
  const field = tree[left + LOAD] === tree[right + LOAD] ? PASS : LOAD;
  return tree[left + field]! <= tree[right + field]! ? 2 * node : 2 * node + 1;
}
