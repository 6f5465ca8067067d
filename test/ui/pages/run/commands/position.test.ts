import { expect, test } from "vitest";
import { parseTypedPosition } from "../../../../../src/ui/pages/run/commands/run-items.ts";

test.for([
  ["2.1s", { timeUs: 2_100_000 }],
  ["2.1", { timeUs: 2_100_000 }],
  [" 120 ms ", { timeUs: 120_000 }],
  ["40us", { timeUs: 40 }],
  ["#12431", { event: 12_431 }],
  ["#12,431", { event: 12_431 }],
] as const)("parses %s as a position", ([text, place]) => {
  expect(parseTypedPosition(text)).toEqual(place);
});

test.for(["", "n1", "play", "#", "12 apples", "-3s", "s"])("does not parse %s as a position", (text) => {
  expect(parseTypedPosition(text)).toBeUndefined();
});
