import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";

it.each([
  [10_000e6, "10000 s"],
  [100.5e6, "100.5 s"],
  [10.25e6, "10.25 s"],
])("does not round the origin of a recovery time at %d µs", (faultEndUs, text) => {
  const { reason } = formatRecovery({ kind: "recovered", faultEndUs, recoveryTimeUs: 2e6, faults: 1 });
  expect(reason).toBe(`counted from ${text}`);
});
