import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  createAppendList,
  foldList,
  forkList,
  hashValue,
  retainedLength,
  pushTo,
  valueAt,
} from "../../src/base/index.ts";
import { scaledRuns } from "../thorough.ts";

describe("a folded list", () => {
  it("keeps its hash after any sequence of folds, forks and appends", async () => {
    const step = fc.record({ add: fc.nat(900), fold: fc.boolean(), fork: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
        let list = createAppendList<number>();
        const whole = createAppendList<number>();
        for (const { add, fold, fork } of steps) {
          for (let count = 0; count < add; count++) {
            pushTo(list, whole.length);
            pushTo(whole, whole.length);
          }
          const before = list;
          if (fork) list = forkList(list);
          if (fold) foldList(list, list.length, "what they lead to");
          for (const one of [list, before]) expect(hashValue(one)).toBe(hashValue(whole));
          if (list.length > 0) expect(valueAt(list, list.length - 1)).toBe(list.length - 1);
        }
      }),
      { numRuns: scaledRuns(50) },
    );
  });

  it("retains only its newest values and does not affect a fork", () => {
    const list = createAppendList(Array.from({ length: 5_000 }, (_, index) => index));
    const fork = forkList(list);
    foldList(list, 4_900, "result");
    expect(list.length).toBe(5_000);
    expect(retainedLength(list)).toBeLessThan(1_000);
    expect(list.fold).toMatchObject({ count: 4_900, result: "result" });
    expect(valueAt(list, 4_400)).toBe(4_400);
    expect(valueAt(fork, 0)).toBe(0);
  });
});
