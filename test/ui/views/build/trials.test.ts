import { expect, it } from "vitest";
import { trialOf, withoutTrial, withTrial } from "../../../../src/ui/views/build/systems.ts";

const crash = { at: "1s", crash: "store1" };
const SECOND = 1_000_000;

it("starts a trial fault at the current time and replaces the previous one", () => {
  const first = withTrial({ faults: [crash] }, "orders", 10.02 * SECOND, 60 * SECOND);
  expect(first["faults"]).toEqual([crash, { at: "10.1s", pause: "orders", for: "3s", trial: true }]);
  const second = withTrial(first, "store", 20 * SECOND, 60 * SECOND);
  expect(second["faults"]).toEqual([crash, { at: "20s", pause: "store", for: "3s", trial: true }]);
  expect(withoutTrial(second)).toEqual({ faults: [crash] });
  expect(trialOf(withoutTrial(second))).toBeUndefined();
});

it("schedules a trial early enough to observe the recovery", () => {
  expect(trialOf(withTrial({}, "orders", 55 * SECOND, 60 * SECOND))).toMatchObject({ at: "3s" });
  expect(withoutTrial(withTrial({}, "orders", 0, 60 * SECOND))).toEqual({});
});

it("does not replace a pause that the user wrote", () => {
  const own = { at: "1s", pause: "orders", for: "3s" };
  expect(withoutTrial(withTrial({ faults: [own] }, "orders", 0, 60 * SECOND))).toEqual({ faults: [own] });
});
