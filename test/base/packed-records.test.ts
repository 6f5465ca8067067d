import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  createAppendList,
  forkList,
  packList,
  packRecords,
  pushTo,
  unpackRecords,
  valueAt,
  valuesOf,
} from "../../src/base/index.ts";

const number = fc.oneof(
  fc.constantFrom(0, -0, 1, 1e14, -1e14),
  fc.maxSafeInteger(),
  fc.integer(),
  fc.double(),
);
const numbers = fc.array(number, { maxLength: 3 });
const value = fc.oneof(
  number,
  numbers,
  numbers.map((list) => new Float64Array(list)),
  fc.jsonValue(),
  fc.constant(undefined),
);
const record = fc.dictionary(fc.constantFrom("a", "b", "c"), value, { noNullPrototype: true });

it("unpacks exactly the records that were packed", async () => {
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      expect(isDeepStrictEqual(unpackRecords(packRecords(records)), records)).toBe(true);
    }),
    { numRuns: 200 },
  );
});

it("reads and extends a packed list and its earlier forks as before", () => {
  const all = Array.from({ length: 1_000 }, (_, at) => ({ at }));
  const list = createAppendList<{ at: number }>();
  const forks = all.flatMap((one) => {
    pushTo(list, one);
    return [300, 512, 900].includes(list.length) ? [forkList(list)] : [];
  });
  for (const fork of forks) {
    packList(list, forks);
    expect(list.chunks.map(({ length }) => length)).toEqual([0, 0, 0, 232]);
    const branch = forkList(fork);
    pushTo(branch, { at: -1 });
    expect(valuesOf(branch)).toEqual([...all.slice(0, fork.length), { at: -1 }]);
    expect(valueAt(list, 700)).toEqual({ at: 700 });
    expect(valuesOf(list)).toEqual(all);
  }
});
