import { expect, test } from "vitest";
import { controlHandlesKey } from "../../../../src/ui/views/playback/keys.ts";

/** Returns a fake element that matches any selector that starts with `part`. */
const focused = (part: string): Pick<Element, "closest"> => ({
  closest: (selectors: string) =>
    selectors.split(", ").some((one) => one.startsWith(part)) ? ({} as Element) : null,
});

test("lets a presentation remote's keys through when an input or select has focus", () => {
  for (const control of ["input", "select"]) {
    expect(controlHandlesKey(focused(control), "PageDown")).toBe(false);
    expect(controlHandlesKey(focused(control), "ArrowRight")).toBe(true);
    expect(controlHandlesKey(focused(control), " ")).toBe(true);
  }
});

test("leaves PageDown to controls that handle it", () => {
  for (const control of ["textarea", "[contenteditable]", "[role=dialog]", "[role=slider]"])
    expect(controlHandlesKey(focused(control), "PageDown")).toBe(true);
  expect(controlHandlesKey(focused("button"), "PageDown")).toBe(false);
});
