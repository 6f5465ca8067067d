interface NaiveCache {
  /** Returns whether the key was a hit, and the evicted key, if any. */
  request(key: number): [boolean, number | undefined];
  forget(key: number): boolean;
}

interface Entry {
  readonly key: number;
  isUsed: boolean;
}

/** Naive reference models of the eviction policies. Each stores its keys in a list, oldest first. */
export const naiveEvictionPolicies: Readonly<Record<string, (entries: number) => NaiveCache>> = {
  lru: (entries) => createNaiveCache(entries, (keys, at) => keys.push(...keys.splice(at, 1))),
  fifo: (entries) => createNaiveCache(entries, () => {}),
  clock: (entries) =>
    createNaiveCache(entries, markUsed, (keys) => {
      while (keys[0]!.isUsed) keys.push({ ...keys.shift()!, isUsed: false });
      return 0;
    }),
  sieve: createNaiveSieve,
  lfu: (entries) => createNaiveLfu(entries, false),
  "perfect-lfu": (entries) => createNaiveLfu(entries, true),
};

function createNaiveCache(
  entries: number,
  use: (keys: Entry[], at: number) => void,
  victim: (keys: Entry[]) => number = () => 0,
  left: (at: number, after: number) => void = () => {},
): NaiveCache {
  const keys: Entry[] = [];
  const remove = (at: number) => {
    left(at, keys.length - 1);
    return keys.splice(at, 1)[0]!.key;
  };
  return {
    request(key) {
      const at = keys.findIndex((one) => one.key === key);
      if (at >= 0) use(keys, at);
      const evicted = at < 0 && keys.length === entries ? remove(victim(keys)) : undefined;
      if (at < 0) keys.push({ key, isUsed: false });
      return [at >= 0, evicted];
    },
    forget(key) {
      const at = keys.findIndex((one) => one.key === key);
      if (at >= 0) remove(at);
      return at >= 0;
    },
  };
}

function createNaiveLfu(entries: number, recordsHistory: boolean): NaiveCache {
  const requests = new Map<number, number>();
  const cache = createNaiveCache(
    entries,
    (keys, at) => keys.push(...keys.splice(at, 1)),
    (keys) => {
      const counts = keys.map(({ key }) => requests.get(key)!);
      return counts.indexOf(Math.min(...counts));
    },
  );
  return {
    request(key) {
      const result = cache.request(key);
      requests.set(key, (result[0] || recordsHistory ? (requests.get(key) ?? 0) : 0) + 1);
      return result;
    },
    forget: cache.forget,
  };
}

/**
 * Creates a naive SIEVE cache. The hand is an index into the list. When its key is removed, the hand moves to the next
 * newer key, wrapping from the newest to the oldest.
 */
function createNaiveSieve(entries: number): NaiveCache {
  let hand = 0;
  const victim = (keys: Entry[]): number => {
    for (hand %= keys.length; keys[hand]!.isUsed; hand = (hand + 1) % keys.length) keys[hand]!.isUsed = false;
    return hand;
  };
  return createNaiveCache(entries, markUsed, victim, (at, after) => {
    if (at < hand) hand--;
    if (hand === after) hand = 0;
  });
}

function markUsed(keys: Entry[], at: number): void {
  keys[at]!.isUsed = true;
}
