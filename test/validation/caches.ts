import { RandomStreams } from "../../src/kernel/index.ts";
import { createReplacement, accessKey, type PolicyName } from "../../src/services/index.ts";
import { createKeyChooser } from "../../src/workloads/index.ts";

/** A trace, and the hits of caches that it is replayed through. */
export interface CacheRows {
  readonly what: string;
  readonly trace: () => ArrayLike<number>;
  /** Requests that fill the cache and are not counted. */
  readonly warmUp: number;
  readonly rows: readonly CacheRow[];
}

interface CacheRow {
  readonly policy: PolicyName;
  readonly entries: number;
  /** Requests a second. */
  readonly rate: number;
  /** Percent of the requests. */
  readonly expected: number;
  readonly tolerance: number;
}

/** Che, Tung & Wang 2002, and for FIFO Fricker, Robert & Roberts 2012: independent requests, 1,000 keys, room for 100. */
const CHE = [
  { alpha: 0.8, hits: { lru: 37.78, fifo: 33.37, "perfect-lfu": 52.58 } },
  { alpha: 1, hits: { lru: 57.65, fifo: 52.03, "perfect-lfu": 69.3 } },
];

export const caches: readonly CacheRows[] = [
  {
    what: "Zipf 0.99, 500,000 keys",
    trace: () => zipf(500_000, 0.99, 7_500_000),
    warmUp: 0,
    // SIEVE needs some million requests to settle.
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
  // Running servers, on one machine with their clients.
  {
    what: "Redis 7.0.15, Zipf 0.99, 10,000 keys",
    trace: () => zipf(10_000, 0.99, 800_000),
    warmUp: 200_000,
    rows: [
      ...ratios(1_930, 0.5, { redis: 75.6 }, 2_000),
      ...ratios(1_930, 0.5, { redis: 72.5, random: 71.6 }, 24_000),
      // Its counters take long to tell keys apart: 77.7% after 100,000 requests, 79.6% after a million.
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
      // Redis' clock beats against the length of the circle.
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

/** Independent requests, each for the r-th key in proportion to 1 / r^α. */
function zipf(keys: number, alpha: number, requests: number): Int32Array {
  const random = new RandomStreams("1").get("keys");
  const choose = createKeyChooser(keys, { kind: "zipf", alpha });
  return new Int32Array(requests).map(() => choose(random()));
}

/** The hits after the warm-up, in percent of the requests. */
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
