import { expect, it } from "vitest";
import { percentile } from "../../src/base/index.ts";

it("returns the nearest rank despite floating-point error in the product", () => {
  const values = Array.from({ length: 100 }, (_, index) => index + 1);
  // For example, 0.07 × 100 is 7.000000000000001.
  expect(values.map((rank) => percentile(values, rank / 100))).toEqual(values);
});
