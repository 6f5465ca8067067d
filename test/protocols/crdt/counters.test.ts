import { expect, it } from "vitest";
import {
  addTo,
  balanceOf,
  changeBy,
  EMPTY_G_COUNTER,
  EMPTY_PN_COUNTER,
  mergeGCounters,
  mergePnCounters,
  totalOf,
} from "../../../src/protocols/crdt/counters.ts";

it("a G-counter is the sum of the increments at all replicas (specification 6)", () => {
  const one = addTo(addTo(EMPTY_G_COUNTER, { node: 0, amount: 2 }), { node: 0, amount: 3 });
  const other = addTo(EMPTY_G_COUNTER, { node: 2, amount: 4 });
  expect(one).toEqual([5]);
  expect(totalOf(mergeGCounters(one, other))).toBe(9);
  expect(totalOf(mergeGCounters(one, addTo(one, { node: 0, amount: 1 })))).toBe(6);
});

it("a PN-counter merges increments and decrements, and can be negative (specification 7)", () => {
  const added = changeBy(EMPTY_PN_COUNTER, { node: 0, amount: 2 });
  const taken = changeBy(changeBy(EMPTY_PN_COUNTER, { node: 1, amount: -5 }), { node: 1, amount: 1 });
  expect(balanceOf(taken)).toBe(-4);
  expect(balanceOf(mergePnCounters(added, taken))).toBe(-2);
});
