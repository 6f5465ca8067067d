import { expect, test } from "vitest";
import { countLabelLines } from "../../../../src/ui/views/topology/client-strip.ts";

test.each([
  [42, [0, 0, 0]],
  [70, [1, 1, 4]],
  [100, [2, 2, 4]],
  [200, [4, 4, 4]],
])("fits labels between clients that are %i px apart", (pitch, lines) => {
  const points = [0, 1, 2].map((row) => ({ x: 50, y: 20 + row * pitch }));
  expect(countLabelLines(points, { side: 40, line: 24, above: 0, height: 600 })).toEqual(lines);
});
