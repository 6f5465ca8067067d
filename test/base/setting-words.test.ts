import { expect, test } from "vitest";
import { settingWords } from "../../src/base/index.ts";

test("a setting is written as people write it, whatever form it came in", () => {
  const json = JSON.stringify({ at: "14s", change: "people", to: { policy: { timeout: "1s" } } });
  expect(settingWords("remedy", json)).toBe(
    "remedy: {at: 14s, reconfigure: people, to: {policy: {timeout: 1s}}}",
  );
  expect(settingWords("loss", "0.2")).toBe("loss: 0.2");
});
