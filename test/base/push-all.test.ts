import { expect, it } from "vitest";
import { pushAll } from "../../src/base/index.ts";

it("appends more values than the argument limit of a function call", () => {
  const list = [0];
  pushAll(list, new Array<number>(500_000).fill(1));
  expect(list).toHaveLength(500_001);
});
