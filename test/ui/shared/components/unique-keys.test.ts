import { expect, it } from "vitest";
import { createUniqueKeys } from "../../../../src/ui/shared/components/unique-keys.ts";

it("gives equal items distinct keys", () => {
  const items = ["a", "a", "1:a", "0:a", 1, "1", "a"];
  expect(new Set(items.map(createUniqueKeys())).size).toBe(items.length);
});

it("keeps an item's key when other items are added or removed", () => {
  const before = ["a", "b", "b"].map(createUniqueKeys());
  expect(["b", "b", "c"].map(createUniqueKeys()).slice(0, 2)).toEqual(before.slice(1));
});
