import { describe, expect, it } from "vitest";
import { createReplacement, invalidateKey, accessKey, type PolicyName } from "../../../src/services/index.ts";
import { createEvictionEnvironment } from "./environment.ts";

const SECOND = 1_000_000;
const MINUTE = 60 * SECOND;

/** Creates a full cache with the keys 0 to 99, stored at time 0. */
function fullCache(policy: PolicyName) {
  const cache = createReplacement<number>(policy, 100);
  const around = createEvictionEnvironment();
  const request = (...keys: readonly number[]) => keys.map((key) => accessKey(cache, key, around));
  const store = (from: number, count: number) => request(...keysFrom(from, count));
  store(0, 100);
  return {
    request,
    store,
    at: (timeUs: number) => (around.nowUs = timeUs),
    /** Counts the keys in a range that are cached, and removes them. */
    holds: (from: number, count: number) =>
      keysFrom(from, count).filter((key) => invalidateKey(cache, key)).length,
  };
}

function keysFrom(from: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => from + index);
}

describe("redis", () => {
  it("evicts keys that were not used recently, with a clock resolution of one second", () => {
    const later = fullCache("redis");
    later.at(2 * SECOND);
    later.store(0, 50);
    later.store(100, 25);
    expect(later.holds(0, 50)).toBeGreaterThan(47);

    const atOnce = fullCache("redis");
    atOnce.at(SECOND - 1);
    atOnce.store(0, 50);
    atOnce.store(100, 25);
    expect(atOnce.holds(0, 50)).toBeLessThan(45);
  });
});

describe("redis-lfu", () => {
  it("keeps frequently used keys until they have been idle for minutes", () => {
    const popularAfter = (idleUs: number): number => {
      const cache = fullCache("redis-lfu");
      for (let round = 0; round < 20; round++) cache.store(0, 50);
      cache.at(idleUs);
      cache.store(50, 50);
      cache.store(100, 40);
      return cache.holds(0, 50);
    };
    expect(popularAfter(0)).toBeGreaterThan(45);
    expect(popularAfter(30 * MINUTE)).toBeLessThan(30);
  });
});

describe("memcached", () => {
  it("keeps a key through a scan if it was read twice after being stored, but not if it was read once", () => {
    const cache = fullCache("memcached");
    cache.store(0, 20);
    cache.store(10, 10);
    cache.store(100, 200);
    expect([cache.holds(0, 10), cache.holds(10, 10)]).toEqual([0, 10]);
  });

  it("bumps a key at most once per minute with no_modern", () => {
    const first = (timeUs: number): boolean => {
      const cache = fullCache("memcached-no-modern");
      cache.at(timeUs);
      cache.request(0, 100);
      return cache.holds(0, 1) === 1;
    };
    expect([first(MINUTE), first(MINUTE + SECOND)]).toEqual([false, true]);
  });
});
