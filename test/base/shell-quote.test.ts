import { expect, it } from "vitest";
import { shellQuote } from "../../src/base/index.ts";

it.each([
  ["network.loss=0.1", "network.loss=0.1"],
  ["my file.yaml", "'my file.yaml'"],
  ["it's", "'it'\\''s'"],
  ["$HOME", "'$HOME'"],
  ["", "''"],
])("quotes %j as %s", (text, word) => {
  expect(shellQuote(text)).toBe(word);
});
