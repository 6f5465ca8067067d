import * as fc from "fast-check";
import { expect, it } from "vitest";
import { clone, DenseMap, hashValue } from "../../src/base/index.ts";

it("behaves like a Map, including iteration order, and so does its clone", async () => {
  const key = fc.oneof(fc.nat(40), fc.integer({ min: 65_530, max: 65_545 }), fc.constant(2 ** 40));
  const step = fc.record({ do: fc.constantFrom("set", "set", "delete", "clear", "clone"), key });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 150 }), (steps) => {
      let map = new DenseMap<{ at: number }>();
      const model = new Map<number, { at: number }>();
      steps.forEach(({ do: action, key: one }, at) => {
        if (action === "set") {
          map.set(one, { at });
          model.set(one, { at });
        } else if (action === "delete") {
          expect(map.delete(one)).toBe(model.delete(one));
        } else if (action === "clone") {
          const before = map;
          map = clone(map);
          for (const value of before.values()) value.at = -1;
        } else if (one < 5) {
          map.clear();
          model.clear();
        }
        expect(map.size).toBe(model.size);
        expect([map.has(one), map.get(one)]).toEqual([model.has(one), model.get(one)]);
      });
      expect(Array.from(map)).toEqual(Array.from(model));
      expect(Array.from(map.keys())).toEqual(Array.from(model.keys()));
      expect(hashValue(map)).toBe(hashValue(model));
    }),
  );
});
