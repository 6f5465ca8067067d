import { RandomStreams } from "../../src/kernel/index.ts";
import { createReplacement, accessKey, type PolicyName } from "../../src/services/index.ts";
import { createKeyChooser } from "../../src/workloads/index.ts";

/** A key trace and the expected hit ratios of the caches that it is replayed through. */
export interface CacheRows {
  readonly what: string;
  readonly trace: () => ArrayLike<number>;
  /** Number of initial requests that warm the cache and are not counted. */
  readonly warmUp: number;
  readonly rows: readonly CacheRow[];
}

interface CacheRow {
  readonly policy: PolicyName;
  readonly entries: number;
  /** Requests per second. */
  readonly rate: number;
  /** Expected hit ratio, in percent. */
  readonly expected: number;
  readonly tolerance: number;
}

/**
 * Hit ratios from Che, Tung & Wang 2002, and from Fricker, Robert & Roberts 2012 for FIFO. They assume independent
 * requests, 1,000 keys and a capacity of 100.
 */
const CHE = [
  { alpha: 0.8, hits: { lru: 37.78, fifo: 33.37, "perfect-lfu": 52.58 } },
  { alpha: 1, hits: { lru: 57.65, fifo: 52.03, "perfect-lfu": 69.3 } },
];

export const caches: readonly CacheRows[] = [
  {
    what: "Zipf 0.99, 500,000 keys",
    trace: () => zipf(500_000, 0.99, 7_500_000),
    warmUp: 0,
    // SIEVE needs a few million requests to converge.
    rows: ratios(500, 0.3, {
      lru: 35.4,
      clock: 36.6,
      sieve: 46.6,
      "s3-fifo": 46.3,
      "perfect-lfu": 47.9,
    }),
  },
  ...CHE.map(({ alpha, hits }) => ({
    what: `Che's approximation, Zipf ${alpha}`,
    trace: () => zipf(1_000, alpha, 1_000_000),
    warmUp: 10_000,
    rows: ratios(100, 0.3, hits),
  })),
  // The following ratios were measured on real servers, with the clients on the same machine.
  {
    what: "Redis 7.0.15, Zipf 0.99, 10,000 keys",
    trace: () => zipf(10_000, 0.99, 800_000),
    warmUp: 200_000,
    rows: [
      ...ratios(1_930, 0.5, { redis: 75.6 }, 2_000),
      ...ratios(1_930, 0.5, { redis: 72.5, random: 71.6 }, 24_000),
      // The LFU counters take a long time to distinguish keys: 77.7% after 100,000 requests, and 79.6% after one
      // million.
      ...ratios(1_890, 0.5, { "redis-lfu": 79.2 }, 23_000),
    ],
  },
  {
    what: "Memcached 1.6.18, Zipf 0.99, 100,000 keys",
    trace: () => zipf(100_000, 0.99, 1_200_000),
    warmUp: 400_000,
    rows: ratios(13_796, 0.5, { memcached: 77.9, "memcached-no-modern": 72.5 }, 24_000),
  },
  {
    what: "both, 16,500 keys in a circle",
    trace: () => Int32Array.from({ length: 24 * 16_500 }, (_, index) => index % 16_500),
    warmUp: 2 * 16_500,
    rows: [
      ...ratios(13_796, 0, { memcached: 0 }, 24_000),
      // Redis's clock aliases with the period of the cyclic scan.
      ...ratios(14_402, 2, { redis: 67.2 }, 24_000),
      ...ratios(14_402, 1, { "redis-lfu": 78.8 }, 24_000),
    ],
  },
];

function ratios(
  entries: number,
  tolerance: number,
  hits: Partial<Record<PolicyName, number>>,
  rate = 1_000,
): CacheRow[] {
  return Object.entries(hits).map(([policy, expected]) => ({
    policy: policy as PolicyName,
    entries,
    rate,
    expected,
    tolerance,
  }));
}

/** Generates independent requests in which the key of rank r has a probability proportional to 1 / r^α. */
function zipf(keys: number, alpha: number, requests: number): Int32Array {
  const random = new RandomStreams("1").get("keys");
  const choose = createKeyChooser(keys, { kind: "zipf", alpha });
  return new Int32Array(requests).map(() => choose(random()));
}

/** Returns the hit ratio after the warm-up, in percent. */
export function measureHits(
  keys: ArrayLike<number>,
  warmUp: number,
  { policy, entries, rate }: CacheRow,
): number {
  const cache = createReplacement<number>(policy, entries);
  let request = 0;
  let hits = 0;
  const around = {
    random: new RandomStreams("1").get("cache"),
    monotonicTime: () => Math.floor((request * 1_000_000) / rate),
  };
  for (; request < keys.length; request++)
    if (accessKey(cache, keys[request]!, around) && request >= warmUp) hits++;
  return (100 * hits) / (keys.length - warmUp);
}
