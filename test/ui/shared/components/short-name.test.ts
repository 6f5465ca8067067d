import { expect, test } from "vitest";
import { shortName } from "../../../../src/ui/shared/components/fit-text.ts";

test("truncates a long name in the middle", () => {
  expect(shortName("postgres-replica-1", 18)).toBe("postgres-replica-1");
  expect(shortName("postgres-replica-1", 13)).toBe("postgr…lica-1");
  expect(shortName("postgres-replica-1", 1)).toBe("p…1");
  for (const letters of [3, 4, 10, 39]) expect(shortName("x".repeat(40), letters)).toHaveLength(letters);
});
