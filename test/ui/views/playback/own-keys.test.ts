import { expect, test } from "vitest";
import { keepsKey } from "../../../../src/ui/views/playback/own-keys.ts";

/** An element that matches selectors with this text in them. */
const focused = (part: string): Pick<Element, "closest"> => ({
  closest: (selectors: string) =>
    selectors.split(", ").some((one) => one.startsWith(part)) ? ({} as Element) : null,
});

test("a presenter's remote works with the focus in a field, a list or a slider for the speed", () => {
  for (const control of ["input", "select"]) {
    expect(keepsKey(focused(control), "PageDown")).toBe(false);
    expect(keepsKey(focused(control), "ArrowRight")).toBe(true);
    expect(keepsKey(focused(control), " ")).toBe(true);
  }
});

test("what has pages itself keeps these keys", () => {
  for (const control of ["textarea", "[contenteditable]", "[role=dialog]", "[role=slider]"])
    expect(keepsKey(focused(control), "PageDown")).toBe(true);
  expect(keepsKey(focused("button"), "PageDown")).toBe(false);
});
