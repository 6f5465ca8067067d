import { createAppendList, forkList, pushTo, valueAt, type AppendList } from "./append-list.ts";
import { assert } from "../assert.ts";

/**
 * A map with a cheap copy-on-write copy, `fork`, so that a checkpoint does not have to copy every entry of a store.
 *
 * Iteration is in insertion order. Callers must not mutate stored values (replace them with `set`) or add keys during
 * iteration.
 *
 * Most runs never fork a map, so the entries start in a built-in Map, which is twice as fast. The first fork numbers
 * the entries 0, 1, 2, and so on. An entry's number is called its slot. From then on, the map has three parts:
 * - A 16-way tree holds the value in each slot. A write copies only the shared nodes on its path.
 * - A list holds the key in each slot.
 * - An index gives the slot of each key. Forks share the index until they give the same key different slots.
 *
 * The shared index can contain keys that only another fork has added. A lookup therefore also checks that this map's
 * list has the key in that slot.
 */
export class PersistentMap<K, V> implements ReadonlyMap<K, V> {
  /** The most recently set key, for observers that inspect each change. It is not part of the map's contents. */
  newestKey: K | undefined;
  /** All entries, until the first fork. While this is set, the tree fields below are empty. */
  #plain: Map<K, V> | undefined;
  #size: number;
  #index: Index<K>;
  /** Keys by slot, including deleted keys. */
  #keys: AppendList<K>;
  /**
   * Ownership ID for copy-on-write. A tree node that stores this ID in its last element belongs exclusively to this map
   * and can be modified in place.
   */
  #owner: number;
  #root: TreeNode;
  /**
   * Number of bits by which to shift a slot number right to select a child of the root. It is 0 while the root is a
   * leaf.
   */
  #shift: number;

  /** Creates a map with the given entries. Passing another `PersistentMap` forks it. */
  constructor(entries?: Iterable<readonly [K, V]>) {
    this.#owner = ++lastOwnerId;
    if (entries instanceof PersistentMap) {
      const origin = entries as PersistentMap<K, V>;
      origin.#growTree();
      this.#plain = undefined;
      origin.#owner = ++lastOwnerId;
      origin.#index.isShared = true;
      this.newestKey = origin.newestKey;
      this.#size = origin.#size;
      this.#index = origin.#index;
      this.#keys = forkList(origin.#keys);
      this.#root = origin.#root;
      this.#shift = origin.#shift;
      return;
    }
    this.newestKey = undefined;
    this.#size = 0;
    this.#index = NO_INDEX as Index<K>;
    this.#keys = NO_KEYS as AppendList<K>;
    this.#root = EMPTY_NODE;
    this.#shift = 0;
    this.#plain = new Map();
    if (entries !== undefined) for (const [key, value] of entries) this.set(key, value);
  }

  get kind(): "persistent-map" {
    return "persistent-map";
  }

  get size(): number {
    return this.#plain === undefined ? this.#size : this.#plain.size;
  }

  get(key: K): V | undefined {
    if (this.#plain !== undefined) return this.#plain.get(key);
    const slot = this.#index.slots.get(key);
    if (slot === undefined || valueAt(this.#keys, slot) !== key) return undefined;
    const value = this.#valueAt(slot);
    return value === DELETED ? undefined : (value as V);
  }

  has(key: K): boolean {
    if (this.#plain !== undefined) return this.#plain.has(key);
    const slot = this.#index.slots.get(key);
    return slot !== undefined && valueAt(this.#keys, slot) === key && this.#valueAt(slot) !== DELETED;
  }

  set(key: K, value: V): this {
    this.newestKey = key;
    if (this.#plain !== undefined) {
      this.#plain.set(key, value);
      return this;
    }
    const slot = this.#index.slots.get(key);
    if (slot === undefined || valueAt(this.#keys, slot) !== key) {
      this.#insert(key, value, slot);
    } else {
      const leaf = this.#ownLeaf(slot);
      if (leaf[slot & MASK] === DELETED) this.#insert(key, value, slot);
      else leaf[slot & MASK] = value;
    }
    return this;
  }

  /** Removes `key` and returns whether it was present. */
  delete(key: K): boolean {
    if (this.#plain !== undefined) return this.#plain.delete(key);
    if (!this.has(key)) return false;
    const slot = this.#index.slots.get(key)!;
    this.#ownLeaf(slot)[slot & MASK] = DELETED;
    this.#size--;
    return true;
  }

  clear(): void {
    this.#become(new PersistentMap());
  }

  /**
   * Returns an independent copy-on-write fork. The first fork takes linear time, and later forks take constant time.
   */
  fork(): PersistentMap<K, V> {
    return new PersistentMap(this);
  }

  entries(): MapIterator<[K, V]> {
    return this.#plain === undefined ? this.#treeEntries() : this.#plain.entries();
  }

  *#treeEntries(): Generator<[K, V], undefined> {
    const keys = this.#keys;
    for (let slot = 0; slot < keys.length; slot++) {
      const value = this.#valueAt(slot);
      if (value !== DELETED) yield [valueAt(keys, slot)!, value as V];
      assert(keys === this.#keys, "a key was added to a map while it was being iterated");
    }
    return undefined;
  }

  *keys(): Generator<K, undefined> {
    for (const [key] of this.entries()) yield key;
    return undefined;
  }

  *values(): Generator<V, undefined> {
    for (const [, value] of this.entries()) yield value;
    return undefined;
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }

  forEach(visit: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const [key, value] of this.entries()) visit(value, key, this);
  }

  /** Moves the entries from the built-in Map into the shareable tree. */
  #growTree(): void {
    const entries = this.#plain;
    if (entries === undefined) return;
    this.#plain = undefined;
    this.#index = { slots: new Map(), isShared: false };
    this.#keys = createAppendList();
    for (const [key, value] of entries) this.#insert(key, value, undefined);
  }

  #valueAt(slot: number): unknown {
    let node = this.#root;
    for (let shift = this.#shift; shift > 0; shift -= BITS) node = node[(slot >> shift) & MASK] as TreeNode;
    return node[slot & MASK];
  }

  /**
   * Adds a key that this map does not contain, at the next free position (slot).
   *
   * @param indexedSlot The key's current slot in the key-to-slot index. It is defined if the key was deleted earlier or
   *   was added by another fork. If it differs from the new slot, this map first gets its own index, so as not to
   *   overwrite an entry that other forks use.
   */
  #insert(key: K, value: V, indexedSlot: number | undefined): void {
    // Compact the map when deleted slots outnumber live ones.
    if (this.#keys.length > 2 * this.#size + WIDTH) {
      this.#become(new PersistentMap(this.entries()));
      this.#plain!.set(key, value);
      return;
    }
    const slot = this.#keys.length;
    if (indexedSlot !== undefined && indexedSlot !== slot && this.#index.isShared) this.#separateIndex();
    this.#index.slots.set(key, slot);
    pushTo(this.#keys, key);
    this.#size++;
    if (slot >> this.#shift >= WIDTH) {
      const root = createTreeNode(this.#owner);
      root[0] = this.#root;
      this.#root = root;
      this.#shift += BITS;
    }
    this.#ownLeaf(slot)[slot & MASK] = value;
  }

  /** Returns a writable leaf for `slot`, copying shared nodes and creating missing nodes along the path. */
  #ownLeaf(slot: number): TreeNode {
    const owner = this.#owner;
    let node = this.#root;
    if (node[WIDTH] !== owner) this.#root = node = copyTreeNode(node, owner);
    for (let shift = this.#shift; shift > 0; shift -= BITS) {
      const index = (slot >> shift) & MASK;
      let child = node[index] as TreeNode | undefined;
      if (child === undefined) node[index] = child = createTreeNode(owner);
      else if (child[WIDTH] !== owner) node[index] = child = copyTreeNode(child, owner);
      node = child;
    }
    return node;
  }

  #separateIndex(): void {
    const slots = new Map<K, number>();
    for (let slot = 0; slot < this.#keys.length; slot++) slots.set(valueAt(this.#keys, slot)!, slot);
    this.#index = { slots, isShared: false };
  }

  /** Takes over the state of `other`, which must not be used afterward. */
  #become(other: PersistentMap<K, V>): void {
    this.#plain = other.#plain;
    this.#size = other.#size;
    this.#index = other.#index;
    this.#keys = other.#keys;
    this.#owner = other.#owner;
    this.#root = other.#root;
    this.#shift = other.#shift;
  }
}

interface Index<K> {
  readonly slots: Map<K, number>;
  /** Whether other forks of the map may read `slots`. If so, its existing entries must not change. */
  isShared: boolean;
}

/** Immutable placeholders for maps that have not been forked. */
const NO_INDEX: Index<unknown> = { slots: new Map(), isShared: true };
const NO_KEYS = createAppendList<unknown>();

/**
 * An array of 17 elements: 16 children (values, in a leaf), then the ID of the map that may modify this node in place.
 * Any other map must copy the node before writing to it.
 */
type TreeNode = unknown[];

const BITS = 4;
const WIDTH = 1 << BITS;
const MASK = WIDTH - 1;
const DELETED = Symbol("deleted");

let lastOwnerId = 0;

/**
 * The initial root node of every map, shared so that an empty map allocates no tree. A map copies this node before its
 * first write.
 */
const EMPTY_NODE: TreeNode = Array.from({ length: WIDTH + 1 });

function createTreeNode(owner: number): TreeNode {
  return copyTreeNode(EMPTY_NODE, owner);
}

function copyTreeNode(node: TreeNode, owner: number): TreeNode {
  const copy = node.slice();
  copy[WIDTH] = owner;
  return copy;
}
