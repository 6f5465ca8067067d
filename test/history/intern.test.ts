import { expect, it } from "vitest";
import { internSlice } from "../../src/history/intern.ts";
import { createDraw } from "../checkers/random-history.ts";

it("returns the same text as slice, whatever words came before", () => {
  const draw = createDraw(1);
  const text = Array.from({ length: 20_000 }, () => "aab:1\0\x7f\xe1\u0161"[draw(9)]).join("");
  const wrong = [];
  for (let from = 0; from < text.length - 10; from++)
    for (let to = from; to <= from + 10; to++)
      if (internSlice(text, from, to) !== text.slice(from, to)) wrong.push([from, to]);
  expect(wrong).toEqual([]);
});
