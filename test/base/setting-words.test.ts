import { expect, test } from "vitest";
import { formatSettingLabel } from "../../src/base/index.ts";

test("a setting is written as people write it, whatever form it came in", () => {
  const json = JSON.stringify({ at: "14s", reconfigure: "people", to: { policy: { timeout: "1s" } } });
  expect(formatSettingLabel("remedy", json)).toBe(
    "remedy: {at: 14s, reconfigure: people, to: {policy: {timeout: 1s}}}",
  );
  expect(formatSettingLabel("loss", "0.2")).toBe("loss: 0.2");
});
