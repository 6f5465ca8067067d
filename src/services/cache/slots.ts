import { hashText } from "../../base/index.ts";

/** A cache key. The keys of one cache are either all strings or all integers in [0, 2^31). */
export type CacheKey = number | string;

/**
 * Keys in numbered slots, indexed by a chained hash table. The data is in typed arrays that grow on demand, with no
 * object per entry.
 */
export interface Slots<K extends CacheKey> {
  /** The maximum number of keys. */
  readonly capacity: number;
  /**
   * Four numbers per slot:
   *
   * - the key, or its hash if it is a string
   * - the next slot in the hash chain or, for a free slot, in the free list
   * - the older neighbor in the slot's queue
   * - the newer neighbor in the slot's queue
   *
   * They are stored together for locality, because a lookup usually also moves the slot in its queue.
   */
  records: Int32Array;
  /** Policy metadata for each slot, initially 0. */
  meta: Int32Array;
  /**
   * The first slot of each hash chain, indexed by the upper bits of the hash. There are twice as many chains as slots,
   * so most have at most one entry.
   */
  chains: Int32Array;
  /** String keys, by slot. */
  readonly stringKeys: K[];
  /**
   * `size` is the number of stored keys, `used` the number of slots ever used, and `firstFree` the head of the free
   * list.
   */
  size: number;
  used: number;
  firstFree: number;
}

export const NONE = -1;

/** Each slot takes `WIDTH` array elements in `Slots.records`. The next three constants are offsets within a slot. */
const WIDTH = 4;
const NEXT = 1;
const OLDER = 2;
const NEWER = 3;
const INITIAL_SLOTS = 16;

export function createSlots<K extends CacheKey>(capacity: number): Slots<K> {
  const slots = Math.min(capacity, INITIAL_SLOTS);
  return {
    capacity,
    records: new Int32Array(slots * WIDTH),
    meta: new Int32Array(slots),
    chains: new Int32Array(2 * INITIAL_SLOTS).fill(NONE),
    stringKeys: [],
    size: 0,
    used: 0,
    firstFree: NONE,
  };
}

/** Returns the key's slot, or `NONE`. */
export function findSlot<K extends CacheKey>({ records, chains, stringKeys }: Slots<K>, key: K): number {
  const code = codeOf(key);
  let slot = chains[chainOf(code, chains)]!;
  while (slot !== NONE) {
    if (records[slot * WIDTH] === code && (typeof key === "number" || stringKeys[slot] === key)) return slot;
    slot = records[slot * WIDTH + NEXT]!;
  }
  return NONE;
}

/** Allocates a slot for a key that is not stored yet. */
export function allocateSlot<K extends CacheKey>(slots: Slots<K>, key: K): number {
  const slot = nextSlot(slots);
  slots.size++;
  assignKey(slots, slot, key);
  return slot;
}

/** Frees a slot and returns its key. The slot must not be in a queue. */
export function releaseSlot<K extends CacheKey>(slots: Slots<K>, slot: number): K {
  const key = keyAt(slots, slot);
  unchain(slots, slot);
  slots.records[slot * WIDTH + NEXT] = slots.firstFree;
  slots.firstFree = slot;
  slots.size--;
  return key;
}

/** Reassigns a slot to a key that is not stored yet, and returns the previous key. The slot stays in its queue. */
export function replaceKey<K extends CacheKey>(slots: Slots<K>, slot: number, key: K): K {
  const replaced = keyAt(slots, slot);
  unchain(slots, slot);
  assignKey(slots, slot, key);
  return replaced;
}

export function keyAt<K extends CacheKey>({ records, stringKeys }: Slots<K>, slot: number): K {
  return stringKeys.length > 0 ? stringKeys[slot]! : (records[slot * WIDTH] as K);
}

function codeOf(key: CacheKey): number {
  return typeof key === "number" ? key : hashText(key) | 0;
}

/** Fibonacci hashing: multiplying by 2^32 / φ spreads consecutive numbers across the upper bits. */
function chainOf(code: number, chains: Int32Array): number {
  return Math.imul(code, 0x9e3779b1) >>> (Math.clz32(chains.length) + 1);
}

function nextSlot(slots: Slots<CacheKey>): number {
  const { firstFree } = slots;
  if (firstFree !== NONE) {
    slots.firstFree = slots.records[firstFree * WIDTH + NEXT]!;
    return firstFree;
  }
  if (slots.used === slots.meta.length) grow(slots);
  return slots.used++;
}

/** Doubles the number of slots, up to the maximum. Every slot must be occupied. */
function grow(slots: Slots<CacheKey>): void {
  const { capacity, records, meta, chains, used } = slots;
  const grown = Math.min(capacity, 2 * used);
  slots.records = new Int32Array(grown * WIDTH);
  slots.records.set(records);
  slots.meta = new Int32Array(grown);
  slots.meta.set(meta);
  slots.chains = new Int32Array(2 * chains.length).fill(NONE);
  for (let slot = 0; slot < used; slot++) chain(slots, slot);
}

function assignKey<K extends CacheKey>(slots: Slots<K>, slot: number, key: K): void {
  slots.records[slot * WIDTH] = codeOf(key);
  slots.meta[slot] = 0;
  if (typeof key === "string") slots.stringKeys[slot] = key;
  chain(slots, slot);
}

function unchain({ records, chains }: Slots<CacheKey>, slot: number): void {
  const first = chainOf(records[slot * WIDTH]!, chains);
  const next = records[slot * WIDTH + NEXT]!;
  let before = chains[first]!;
  if (before === slot) {
    chains[first] = next;
    return;
  }
  while (records[before * WIDTH + NEXT] !== slot) before = records[before * WIDTH + NEXT]!;
  records[before * WIDTH + NEXT] = next;
}

function chain({ records, chains }: Slots<CacheKey>, slot: number): void {
  const first = chainOf(records[slot * WIDTH]!, chains);
  records[slot * WIDTH + NEXT] = chains[first]!;
  chains[first] = slot;
}

/** A doubly linked list of slots, from oldest to newest. */
export interface SlotQueue {
  oldest: number;
  newest: number;
  size: number;
}

export function createQueue(): SlotQueue {
  return { oldest: NONE, newest: NONE, size: 0 };
}

/** Inserts a slot after `older`, or as the oldest if `older` is `NONE`. By default, inserts it as the newest. */
export function addToQueue(
  queue: SlotQueue,
  { records }: Slots<CacheKey>,
  slot: number,
  older = queue.newest,
): void {
  const newer = older === NONE ? queue.oldest : records[older * WIDTH + NEWER]!;
  records[slot * WIDTH + OLDER] = older;
  records[slot * WIDTH + NEWER] = newer;
  if (older === NONE) queue.oldest = slot;
  else records[older * WIDTH + NEWER] = slot;
  if (newer === NONE) queue.newest = slot;
  else records[newer * WIDTH + OLDER] = slot;
  queue.size++;
}

export function removeFromQueue(queue: SlotQueue, { records }: Slots<CacheKey>, slot: number): void {
  const older = records[slot * WIDTH + OLDER]!;
  const newer = records[slot * WIDTH + NEWER]!;
  if (older === NONE) queue.oldest = newer;
  else records[older * WIDTH + NEWER] = newer;
  if (newer === NONE) queue.newest = older;
  else records[newer * WIDTH + OLDER] = older;
  queue.size--;
}

export function olderSlot({ records }: Slots<CacheKey>, slot: number): number {
  return records[slot * WIDTH + OLDER]!;
}

export function newerSlot({ records }: Slots<CacheKey>, slot: number): number {
  return records[slot * WIDTH + NEWER]!;
}

/** Moves a slot to the newest end of its queue. */
export function moveToNewest(queue: SlotQueue, { records }: Slots<CacheKey>, slot: number): void {
  const { newest } = queue;
  if (slot === newest) return;
  const older = records[slot * WIDTH + OLDER]!;
  const newer = records[slot * WIDTH + NEWER]!;
  if (older === NONE) queue.oldest = newer;
  else records[older * WIDTH + NEWER] = newer;
  records[newer * WIDTH + OLDER] = older;
  records[slot * WIDTH + OLDER] = newest;
  records[slot * WIDTH + NEWER] = NONE;
  records[newest * WIDTH + NEWER] = slot;
  queue.newest = slot;
}
