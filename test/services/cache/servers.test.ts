import { describe, expect, it } from "vitest";
import { createReplacement, invalidateKey, accessKey, type PolicyName } from "../../../src/services/index.ts";
import { createAround } from "./around.ts";

const SECOND = 1_000_000;
const MINUTE = 60 * SECOND;

/** A cache with the keys 0 to 99, stored at time 0, and no room for more. */
function fullCache(policy: PolicyName) {
  const cache = createReplacement<number>(policy, 100);
  const around = createAround();
  const request = (...keys: readonly number[]) => keys.map((key) => accessKey(cache, key, around));
  const store = (from: number, count: number) => request(...keysFrom(from, count));
  store(0, 100);
  return {
    request,
    store,
    at: (timeUs: number) => (around.nowUs = timeUs),
    /** How many of these keys are stored. It empties the cache of them. */
    holds: (from: number, count: number) =>
      keysFrom(from, count).filter((key) => invalidateKey(cache, key)).length,
  };
}

function keysFrom(from: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => from + index);
}

describe("redis", () => {
  it("evicts keys that were not asked for lately, and does not tell keys of one second apart", () => {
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
  it("keeps what is asked for often, until it was left alone for minutes", () => {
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
  it("keeps through a scan what was asked for twice after it was stored, and not what was asked for once", () => {
    const cache = fullCache("memcached");
    cache.store(0, 20);
    cache.store(10, 10);
    cache.store(100, 200);
    expect([cache.holds(0, 10), cache.holds(10, 10)]).toEqual([0, 10]);
  });

  it("with no_modern moves a key at most once a minute", () => {
    const first = (timeUs: number): boolean => {
      const cache = fullCache("memcached-no-modern");
      cache.at(timeUs);
      cache.request(0, 100);
      return cache.holds(0, 1) === 1;
    };
    expect([first(MINUTE), first(MINUTE + SECOND)]).toEqual([false, true]);
  });
});
