import { createAppendList, forkList, pushTo, valueAt, type AppendList } from "./append-list.ts";
import { assert } from "../assert.ts";

/**
 * A Map that forks in constant time: the keys of a store, which a checkpoint would otherwise copy whole.
 *
 * Iteration follows the order of insertion, as in a Map. Law: a value is never changed once it is in the map; `set` puts
 * another in its place. No key is added while the map is being iterated.
 *
 * Until it is forked for the first time it is a plain Map inside, which takes half the time: most runs have no checkpoint.
 *
 * After that, each key has a slot for good. Values lie in a tree over the slots, 16 to a node, whose nodes are copied when they are
 * first written after a fork. The index from key to slot is shared by all forks, even where they go different ways: a
 * slot counts only if this map's own list of keys has the same key there. Only two forks that give one key two
 * different slots need two indexes.
 */
export class PersistentMap<K, V> implements ReadonlyMap<K, V> {
  /** The key that was set last, for whoever looks at each change; no part of what the map is. */
  newestKey: K | undefined;
  /** All entries, as long as no other map shares them; what follows is empty then. */
  #plain: Map<K, V> | undefined;
  #size: number;
  #index: Index<K>;
  /** By slot, those of deleted keys included. */
  #keys: AppendList<K>;
  /** Nodes with this number in their last place belong to this map alone. */
  #owner: number;
  #root: TreeNode;
  /** Bits of a slot below those that choose a child of the root; 0 while the root is a leaf. */
  #shift: number;

  /** With these entries; those of another such map are shared with it, as `fork` does. */
  constructor(entries?: Iterable<readonly [K, V]>) {
    this.#owner = ++owners;
    if (entries instanceof PersistentMap) {
      const origin = entries as PersistentMap<K, V>;
      origin.#growTree();
      this.#plain = undefined;
      origin.#owner = ++owners;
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

  /** True when the key was there. */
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

  /** Another map with the same entries; constant time but for the first, and from here on each goes its own way. */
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

  /** Puts the entries where forks can share them. */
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

  /** `taken` is the slot that the index has for this key: another fork's, or this map's own from before it was deleted. */
  #insert(key: K, value: V, taken: number | undefined): void {
    // Slots of deleted keys are more than the others: the keys get new ones without gaps.
    if (this.#keys.length > 2 * this.#size + WIDTH) {
      this.#become(new PersistentMap(this.entries()));
      this.#plain!.set(key, value);
      return;
    }
    const slot = this.#keys.length;
    if (taken !== undefined && taken !== slot && this.#index.isShared) this.#separateIndex();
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

  /** The leaf of a slot, to be written: shared nodes on the way to it are copied, missing ones made. */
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

  /** Takes over all that `other` has, which is used no more. */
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

/** By its word, not by its class: a program that is loaded later may come with another copy of this module. */
export function isPersistentMap(value: object): value is PersistentMap<unknown, unknown> {
  return (value as { kind?: unknown }).kind === "persistent-map";
}

interface Index<K> {
  readonly slots: Map<K, number>;
  /** Other maps may read it: what it says of a key may not be changed. */
  isShared: boolean;
}

/** Of maps that are plain inside; never written. */
const NO_INDEX: Index<unknown> = { slots: new Map(), isShared: true };
const NO_KEYS = createAppendList<unknown>();

/** 16 children, or 16 values in a leaf, and the number of the owner. */
type TreeNode = unknown[];

const BITS = 4;
const WIDTH = 1 << BITS;
const MASK = WIDTH - 1;
const DELETED = Symbol("deleted");

let owners = 0;

/** Owned by no map: it is copied before the first write, so that an empty map costs nothing. */
const EMPTY_NODE: TreeNode = Array.from({ length: WIDTH + 1 });

function createTreeNode(owner: number): TreeNode {
  return copyTreeNode(EMPTY_NODE, owner);
}

function copyTreeNode(node: TreeNode, owner: number): TreeNode {
  const copy = node.slice();
  copy[WIDTH] = owner;
  return copy;
}
