import { LRUCache } from "lru-cache";
import QuickLRU from "quick-lru";
import { RandomStreams } from "../src/kernel/index.ts";
import { createReplacement, POLICY_NAMES, accessKey, type PolicyName } from "../src/services/index.ts";
import { createKeyChooser } from "../src/workloads/index.ts";
import { measure, type BenchmarkCase } from "./measure.ts";
import { measureRetainedBytes } from "./models/retained-bytes.ts";
import { reportFigure, reportSpeed } from "./row.ts";

/** Length of the request trace. Each run replays the next slice of it. */
const REQUESTS = 10_000_000;
const REQUESTS_PER_RUN = 500_000;
const KEYS = 1_000_000;
const ENTRIES = 100_000;

/** Handles one request and returns true on a hit. */
type Cache = (key: number) => boolean;

const peers = { "lru-cache": lruCache, "quick-lru": quickLru };
const ours = Object.fromEntries(POLICY_NAMES.map((policy) => [policy, () => cacheOf(policy)]));
const all: Readonly<Record<string, () => Cache>> = { ...ours, ...peers };
const speeds = await measure(
  Object.fromEntries(Object.entries(all).map(([name, create]) => [name, replay(create)])),
);
const fastest = Math.max(...Object.keys(peers).map((name) => speeds[name]!.perSecond));
for (const policy of POLICY_NAMES) {
  const hasTarget = policy === "lru" || policy === "sieve";
  const comparison = Object.keys(peers).map((name) => ({
    name,
    speed: speeds[name]!,
    atLeast: hasTarget && speeds[name]!.perSecond === fastest ? 2 : undefined,
  }));
  reportSpeed(`cache replay, ${policy}`, "requests/s", speeds[policy]!, undefined, comparison);
}

for (const policy of ["lru", "sieve"] as const) {
  reportFigure({
    what: `memory of a cache, ${policy}, 1,000,000 numbers as keys`,
    value: measureRetainedBytes(() => fullCache(policy, 1_000_000)) / 1_000_000,
    unit: "bytes an entry",
    atMost: 40,
  });
}

function fullCache(policy: PolicyName, entries: number): object {
  const cache = createReplacement<number>(policy, entries);
  const environment = { random: () => 0, monotonicTime: () => 0 };
  for (let key = 0; key < entries; key++) accessKey(cache, key, environment);
  return cache;
}

/**
 * Creates the trace and cache lazily in the first warm-up run, so that only the process that measures them allocates
 * them.
 */
function replay(create: () => Cache): BenchmarkCase {
  let keys: Int32Array | undefined;
  let request: Cache;
  let at = 0;
  const work = (): number => {
    if (keys === undefined) {
      keys = zipf();
      request = create();
    }
    const part = keys.subarray(at, at + REQUESTS_PER_RUN);
    at = (at + REQUESTS_PER_RUN) % REQUESTS;
    let hits = 0;
    for (let index = 0; index < REQUESTS_PER_RUN; index++) if (request(part[index]!)) hits++;
    return hits;
  };
  return { units: REQUESTS_PER_RUN, work };
}

/** Generates a Zipf-distributed trace. Keys are permuted so that their values do not reflect their popularity. */
function zipf(): Int32Array {
  const random = new RandomStreams("1").get("keys");
  const choose = createKeyChooser(KEYS, { kind: "zipf", alpha: 0.99 });
  return new Int32Array(REQUESTS).map(() => (choose(random()) * 7_919) % KEYS);
}

function cacheOf(policy: PolicyName): Cache {
  const cache = createReplacement<number>(policy, ENTRIES);
  let requests = 0;
  const environment = { random: new RandomStreams("1").get("cache"), monotonicTime: () => requests * 10 };
  return (key) => {
    requests++;
    return accessKey(cache, key, environment);
  };
}

function lruCache(): Cache {
  const cache = new LRUCache<number, true>({ max: ENTRIES });
  return (key) => cache.get(key) ?? !cache.set(key, true);
}

function quickLru(): Cache {
  const cache = new QuickLRU<number, true>({ maxSize: ENTRIES });
  return (key) => cache.get(key) ?? !cache.set(key, true);
}
