import { expect, test } from "vitest";
import { formatSettingLabel } from "../../src/base/index.ts";

test("formats a JSON setting value as flow-style YAML", () => {
  const json = JSON.stringify({ at: "14s", reconfigure: "people", to: { policy: { timeout: "1s" } } });
  expect(formatSettingLabel("mitigation", json)).toBe(
    "mitigation: {at: 14s, reconfigure: people, to: {policy: {timeout: 1s}}}",
  );
  expect(formatSettingLabel("loss", "0.2")).toBe("loss: 0.2");
});
