/** The keys of objects of one shape. */
interface KeyOrder {
  /** As the objects have them. */
  readonly keys: readonly string[];
  readonly sorted: readonly string[];
  /** What `mixString` mixes for the sorted keys, if this order is kept. */
  readonly words: KeyWords | undefined;
  /** The order that was asked for after this one the last time: a state's parts come in the same sequence again. */
  next: KeyOrder | undefined;
}

/** The words of sorted keys one after the other, the number of keys before them. Behind each is room for its value. */
export interface KeyWords {
  readonly words: Int32Array;
  /** Where the room for each key's value begins: two words, written by whoever mixes them. */
  readonly rooms: Int32Array;
  /** True when one of the keys is `kind`. */
  readonly hasKind: boolean;
}

/** Orders known by their first key. States and messages have few shapes, and sorting costs more than looking one up. */
const known = new Map<string, KeyOrder[]>();
let count = 0;
let last: KeyOrder = { keys: [], sorted: [], words: undefined, next: undefined };

/** Bounds of what is kept: objects that serve as tables have ever new keys. */
const MOST_KEYS = 64;
const MOST_ORDERS = 1_000;
const MOST_OF_ONE_FIRST = 8;

/** The keys of an object in the order of their text. The result is shared: not to be changed. */
export function sortedKeys(record: object): readonly string[] {
  return keyOrder(record).sorted;
}

/** The same, with the words of the keys where these are kept. */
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

/** Undefined for one that is not kept. */
function findOrder(keys: readonly string[]): KeyOrder | undefined {
  if (keys.length > MOST_KEYS) return undefined;
  const orders = known.get(keys[0]!) ?? [];
  for (const order of orders) if (isSame(order.keys, keys)) return order;
  if (orders.length >= MOST_OF_ONE_FIRST || count >= MOST_ORDERS) return undefined;
  count++;
  const sorted = keys.toSorted();
  const order = { keys, sorted, words: wordsOf(sorted), next: undefined };
  if (orders.push(order) === 1) known.set(keys[0]!, orders);
  return order;
}

function wordsOf(sorted: readonly string[]): KeyWords {
  const words = [0x50 + sorted.length];
  const rooms = sorted.map((key) => {
    words.push(0x20 + key.length);
    for (let index = 0; index < key.length; index++) words.push(key.charCodeAt(index));
    return words.push(0, 0) - 2;
  });
  return {
    words: Int32Array.from(words),
    rooms: Int32Array.from(rooms),
    hasKind: sorted.includes("kind"),
  };
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}
