import { expect, test } from "vitest";
import { controlHandlesKey } from "../../../../src/ui/views/playback/reserved-keys.ts";

/** An element that matches selectors with this text in them. */
const focused = (part: string): Pick<Element, "closest"> => ({
  closest: (selectors: string) =>
    selectors.split(", ").some((one) => one.startsWith(part)) ? ({} as Element) : null,
});

test("a presenter's remote works with the focus in a field, a list or a slider for the speed", () => {
  for (const control of ["input", "select"]) {
    expect(controlHandlesKey(focused(control), "PageDown")).toBe(false);
    expect(controlHandlesKey(focused(control), "ArrowRight")).toBe(true);
    expect(controlHandlesKey(focused(control), " ")).toBe(true);
  }
});

test("what has pages itself keeps these keys", () => {
  for (const control of ["textarea", "[contenteditable]", "[role=dialog]", "[role=slider]"])
    expect(controlHandlesKey(focused(control), "PageDown")).toBe(true);
  expect(controlHandlesKey(focused("button"), "PageDown")).toBe(false);
});
