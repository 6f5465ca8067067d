/** The cached key order for an object shape (the object's keys, in property order). */
interface KeyOrder {
  /** Keys in property order. */
  readonly keys: readonly string[];
  readonly sorted: readonly string[];
  /**
   * The sorted keys, encoded in advance as 32-bit integers to speed up hashing. Undefined if the object's keys were not
   * worth caching (fewer than two) or did not fit in the cache.
   */
  readonly words: KeyHashInput | undefined;
  /**
   * The cache entry that followed this entry in the most recent sequence of lookups. It predicts the next lookup,
   * because the objects in a program's state are visited in the same order each time.
   */
  next: KeyOrder | undefined;
}

/**
 * Precomputed hash input for all objects that have the same keys. `words` holds the key count, then each sorted key as
 * 32-bit integers. Two elements after each key are reserved for its value.
 */
export interface KeyHashInput {
  readonly words: Int32Array;
  /**
   * For each sorted key, the index in the array `words` where the hash function can write that key's value. Two array
   * elements are reserved there, because an integer is encoded as a type tag followed by the number. A boolean uses one
   * element, and other types are hashed separately.
   */
  readonly valueOffsets: Int32Array;
  /**
   * Whether the object has a property named "kind". If not, the hash function can skip checking whether the object is
   * an `AppendList`.
   */
  readonly hasKind: boolean;
}

/**
 * Cache of sorted key lists, grouped by the object's first key. States and messages use few distinct key lists, and a
 * lookup is cheaper than a sort.
 */
const ordersByFirstKey = new Map<string, KeyOrder[]>();
let count = 0;
let last: KeyOrder = { keys: [], sorted: [], words: undefined, next: undefined };

/**
 * Limits on the cache of sorted key lists. Objects used as dictionaries have ever-changing keys and would otherwise
 * grow the cache without bound.
 */
const MAX_KEYS = 64;
const MAX_ORDERS = 1_000;
const MAX_ORDERS_PER_FIRST_KEY = 8;

/** Returns an object's keys in sorted order. The result may be cached and must not be modified. */
export function sortedKeys(record: object): readonly string[] {
  return keyOrder(record).sorted;
}

/**
 * Returns an object's keys in sorted order. If this list of keys is cached, the result also includes the keys encoded
 * as integers for the hash function.
 */
export function keyOrder(record: object): Pick<KeyOrder, "sorted" | "words"> {
  const keys = Object.keys(record);
  if (keys.length < 2) return { sorted: keys, words: undefined };
  const { next } = last;
  if (next !== undefined && isSame(next.keys, keys)) return (last = next);
  const order = findOrder(keys);
  if (order === undefined) return { sorted: keys.sort(), words: undefined };
  last.next = order;
  return (last = order);
}

/**
 * Returns the sorted order of `keys` from a cache, sorting and caching the keys on first use. Returns undefined if the
 * list is too long to cache or the cache is full.
 */
function findOrder(keys: readonly string[]): KeyOrder | undefined {
  if (keys.length > MAX_KEYS) return undefined;
  const orders = ordersByFirstKey.get(keys[0]!) ?? [];
  for (const order of orders) if (isSame(order.keys, keys)) return order;
  if (orders.length >= MAX_ORDERS_PER_FIRST_KEY || count >= MAX_ORDERS) return undefined;
  count++;
  const sorted = keys.toSorted();
  const order = { keys, sorted, words: buildHashInput(sorted), next: undefined };
  if (orders.push(order) === 1) ordersByFirstKey.set(keys[0]!, orders);
  return order;
}

function buildHashInput(sorted: readonly string[]): KeyHashInput {
  const words = [0x50 + sorted.length];
  const valueOffsets = sorted.map((key) => {
    words.push(0x20 + key.length);
    for (let index = 0; index < key.length; index++) words.push(key.charCodeAt(index));
    return words.push(0, 0) - 2;
  });
  return {
    words: Int32Array.from(words),
    valueOffsets: Int32Array.from(valueOffsets),
    hasKind: sorted.includes("kind"),
  };
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}
