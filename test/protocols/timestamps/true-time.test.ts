import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hasPassed, isAhead, trueTimeNow } from "../../../src/protocols/timestamps.ts";

const times = fc.record({
  trueUs: fc.integer({ min: 0, max: 10_000 }),
  uncertaintyUs: fc.nat(1_000),
  share: fc.double({ min: -1, max: 1, noNaN: true }),
  askedUs: fc.integer({ min: 0, max: 10_000 }),
});

it("reports that a time has passed or has not arrived only if that is true (§3)", async () => {
  await fc.assert(
    fc.property(times, ({ trueUs, uncertaintyUs, share, askedUs }) => {
      const now = trueTimeNow(trueUs + share * uncertaintyUs, uncertaintyUs);
      expect(now.earliest).toBeLessThanOrEqual(trueUs);
      expect(now.latest).toBeGreaterThanOrEqual(trueUs);
      if (hasPassed(askedUs, now)) expect(askedUs).toBeLessThan(trueUs);
      if (isAhead(askedUs, now)) expect(askedUs).toBeGreaterThan(trueUs);
    }),
  );
});

it("confirms that a commit timestamp has passed only after twice the uncertainty (§4.1.2)", () => {
  const { latest: commitUs } = trueTimeNow(1_000, 7);
  expect(hasPassed(commitUs, trueTimeNow(1_014, 7))).toBe(false);
  expect(hasPassed(commitUs, trueTimeNow(1_015, 7))).toBe(true);
  expect(isAhead(commitUs, trueTimeNow(999, 7))).toBe(true);
});
