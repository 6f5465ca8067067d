import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundle, type Bundle } from "./bundle.ts";
import { caches, type measureHits } from "./caches.ts";
import { tableHead, tableRow } from "./table.ts";

let bundled: Bundle;
let replays: { readonly caches: typeof caches; readonly measureHits: typeof measureHits };
const table: string[] = [];

beforeAll(async () => {
  bundled = await bundle("caches", "test/validation/caches.ts");
  replays = (await import(bundled.url)) as typeof replays;
});

afterAll(() => {
  bundled.remove();
  console.log(["", tableHead, ...table].join("\n"));
});

describe("cache hit ratios", () => {
  test.for(caches.map(({ what }, index) => [what, index] as const))("%s", ([what, index]) => {
    const { trace, warmUp, rows } = replays.caches[index]!;
    const keys = trace();
    const outside = rows.filter((row) => {
      const value = replays.measureHits(keys, warmUp, row);
      const isMet = Math.abs(value - row.expected) <= row.tolerance;
      const tolerance = row.tolerance === 0 ? "exact" : `± ${row.tolerance} points`;
      table.push(tableRow(what, { ...row, name: row.policy, unit: "%", tolerance }, value, isMet));
      return !isMet;
    });
    expect(outside).toEqual([]);
  });
});
