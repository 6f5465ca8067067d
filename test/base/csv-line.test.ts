import { expect, it } from "vitest";
import { csvLine } from "../../src/base/index.ts";

it("quotes only fields that contain a comma, a quote or a line break", () => {
  expect(csvLine(["a b", "1,2", 'say "no"', "two\nlines", ""])).toBe('a b,"1,2","say ""no""","two\nlines",');
});
