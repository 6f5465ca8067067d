import { expect, it } from "vitest";
import { lastSeen, remember, type ClientMemory } from "../../src/workloads/index.ts";

function createMemory(): ClientMemory {
  return { index: 0, clients: 1, written: 0, drawn: 0, seen: undefined, seenEarlier: undefined };
}

it("remembers at least the latest 4,096 keys and at most twice as many", () => {
  const memory = createMemory();
  const keys = Array.from({ length: 21_000 }, (_, index) => index);
  for (const key of keys) remember(memory, `k${key}`, key);
  const known = keys.flatMap((key) => lastSeen(memory, `k${key}`) ?? []);
  expect(known.slice(-4_096)).toEqual(keys.slice(-4_096));
  expect(known.length).toBeLessThanOrEqual(8_192);
});

it("replaces a value from the earlier generation with null", () => {
  const memory = createMemory();
  for (let key = 0; key < 5_000; key++) remember(memory, `k${key}`, key);
  remember(memory, "k1", null);
  expect([lastSeen(memory, "k1"), lastSeen(memory, "k2")]).toEqual([null, 2]);
});
