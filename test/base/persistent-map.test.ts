import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { clone, hashValue, PersistentMap } from "../../src/base/index.ts";
import { scaledRuns } from "../thorough.ts";

const below = (count: number): number[] => Array.from({ length: count }, (_, key) => key);

describe("persistent map", () => {
  it("behaves like a Map, including iteration order, and a fork like a copy", async () => {
    const step = fc.record({
      map: fc.nat(4),
      do: fc.constantFrom("set", "set", "set", "delete", "delete many", "fork"),
      key: fc.nat(600),
      amount: fc.nat(300),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const maps = [new PersistentMap<number, number>()];
        const models = [new Map<number, number>()];
        let next = 0;
        for (const { map: pick, do: action, key, amount } of steps) {
          const index = pick % maps.length;
          const map = maps[index]!;
          const model = models[index]!;
          if (action === "set") {
            for (let count = 0; count < amount; count++) {
              map.set(key + count, next);
              model.set(key + count, next++);
            }
          } else if (action === "delete") {
            expect(map.delete(key)).toBe(model.delete(key));
          } else if (action === "delete many") {
            expect(below(amount).filter((one) => map.delete(one) !== model.delete(one))).toEqual([]);
          } else if (maps.length < 5) {
            maps.push(clone(map));
            models.push(new Map(model));
          }
        }
        maps.forEach((map, index) => {
          const model = models[index]!;
          expect(Array.from(map).join(" ")).toBe(Array.from(model).join(" "));
          expect(map.size).toBe(model.size);
          const differs = (key: number): boolean =>
            map.get(key) !== model.get(key) || map.has(key) !== model.has(key);
          expect(below(900).filter(differs)).toEqual([]);
          expect(hashValue(map)).toBe(hashValue(model));
        });
      }),
      { numRuns: scaledRuns(300) },
    );
  });
});
