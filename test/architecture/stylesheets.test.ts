import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

const files = readdirSync("src", { recursive: true, encoding: "utf8" });
const read = (pattern: RegExp): string =>
  files.flatMap((file) => (pattern.test(file) ? readFileSync(`src/${file}`, "utf8") : [])).join("\n");

// A selector that a rename leaves behind causes no error: the element just loses its style.
it("selects only values of data attributes that occur in the source", () => {
  const source = read(/\.tsx?$/);
  const values = Array.from(read(/\.css$/).matchAll(/\[data-[\w-]+="([^"]+)"\]/g), ([, value]) => value!);
  expect(values).toContain("stale hits");
  expect(values.filter((value) => !source.includes(`"${value}"`))).toEqual([]);
});
