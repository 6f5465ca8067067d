import * as fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { clone } from "../../../src/base/index.ts";
import {
  countHits,
  createReplacement,
  invalidateKey,
  POLICY_NAMES,
  accessKey,
  type PolicyName,
} from "../../../src/services/index.ts";
import { createEvictionEnvironment } from "./environment.ts";
import { naiveEvictionPolicies } from "./naive-policies.ts";
import { scaledRuns } from "../../thorough.ts";

/** A sequence of key accesses. A step with `forget` invalidates the key instead. */
const steps = fc.array(fc.record({ key: fc.nat(12), forget: fc.boolean() }), { maxLength: 200, size: "max" });
const rooms = fc.integer({ min: 1, max: 9 });
type Steps = readonly { key: number; forget: boolean }[];

/**
 * Returns the observable behavior of a cache: the hit and evicted key of each access, and whether each invalidation
 * found its key.
 */
function resultsOf(cache: ReturnType<typeof createReplacement<number>>, list: Steps): unknown[] {
  const around = createEvictionEnvironment();
  return list.map(({ key, forget }) =>
    forget ? invalidateKey(cache, key) : [accessKey(cache, key, around), cache.evicted],
  );
}

test.each(Object.entries(naiveEvictionPolicies))("%s matches its naive model", async (name, create) => {
  await fc.assert(
    fc.property(steps, rooms, (list, entries) => {
      const plain = create(entries);
      const expected = list.map(({ key, forget }) => (forget ? plain.forget(key) : plain.request(key)));
      expect(resultsOf(createReplacement(name as PolicyName, entries), list)).toEqual(expected);
    }),
  );
});

describe.each(POLICY_NAMES)("%s", (policy) => {
  it("evicts nothing if all keys fit", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(9), { maxLength: 100, size: "max" }), (keys) => {
        const hits = countHits(createReplacement<number>(policy, 10), keys, createEvictionEnvironment());
        expect(hits).toBe(keys.length - new Set(keys).size);
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  it("reports each evicted key and never exceeds its capacity", async () => {
    await fc.assert(
      fc.property(steps, rooms, (list, entries) => {
        const cache = createReplacement<number>(policy, entries);
        const stored = new Set<number>();
        const around = createEvictionEnvironment();
        const isRight = ({ key, forget }: Steps[number]): boolean => {
          if (forget) return invalidateKey(cache, key) === stored.delete(key);
          const isHit = accessKey(cache, key, around) === stored.has(key);
          const hasLeft = cache.evicted === undefined || stored.delete(cache.evicted);
          return isHit && hasLeft && stored.add(key).size <= entries;
        };
        expect(list.filter((step) => !isRight(step))).toEqual([]);
      }),
      { numRuns: scaledRuns(30) },
    );
  });

  it("behaves identically after being cloned, with string keys", async () => {
    await fc.assert(
      fc.property(steps, steps, rooms, (before, after, entries) => {
        const asText = (list: Steps): Steps => list.map((one) => ({ ...one, key: `k${one.key}` as never }));
        const cache = createReplacement<number>(policy, entries);
        resultsOf(cache, asText(before));
        const copy = clone(cache);
        const expected = resultsOf(cache, asText(after));
        expect(resultsOf(copy, asText(after))).toEqual(expected);
      }),
      { numRuns: scaledRuns(30) },
    );
  });
});

test("keeps popular keys through a large scan with SIEVE and S3-FIFO, but not with LRU", () => {
  const popular = Array.from({ length: 400 }, (_, index) => index % 50);
  const scan = Array.from({ length: 2_000 }, (_, index) => 1_000 + index);
  const hitsAfter = (name: PolicyName): number => {
    const cache = createReplacement<number>(name, 100);
    countHits(cache, [...popular, ...scan], createEvictionEnvironment());
    return countHits(cache, popular.slice(0, 50), createEvictionEnvironment());
  };
  expect(hitsAfter("lru")).toBe(0);
  for (const name of ["sieve", "s3-fifo"] as const) expect(hitsAfter(name), name).toBeGreaterThan(45);
});
