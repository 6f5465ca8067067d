import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { clone, createAppendList, hashValue, pushTo } from "../../src/base/index.ts";

const plain = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    fc.constant(null),
    fc.boolean(),
    fc.integer(),
    fc.double({ noNaN: true }),
    fc.string(),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(fc.string(), tie("value"), { maxKeys: 4 }),
    fc.array(fc.tuple(fc.string(), tie("value")), { maxLength: 4 }).map((entries) => new Map(entries)),
    fc.array(fc.integer(), { maxLength: 4 }).map((values) => new Set(values)),
    fc.array(fc.integer(), { maxLength: 4 }).map((values) => Float64Array.from(values)),
  ),
})).value;

describe("clone", () => {
  it("copies plain data by value and preserves its hash", async () => {
    await fc.assert(
      fc.property(plain, (value) => {
        const copy = clone(value);
        expect(copy).toEqual(value);
        expect(hashValue(copy)).toBe(hashValue(value));
      }),
    );
  });

  it("preserves the holes of a sparse array", () => {
    const values: number[][] = [];
    values[2] = [1];
    const copy = clone(values);
    expect(copy).toStrictEqual(values);
    expect(0 in copy).toBe(false);
  });

  it("shares no mutable state with the original", () => {
    const list = createAppendList([1]);
    const original = { inner: { values: [1] }, map: new Map([["k", [1]]]), list };
    const copy = clone(original);
    copy.inner.values.push(2);
    copy.map.get("k")!.push(2);
    pushTo(copy.list, 2);
    expect(original.inner.values).toEqual([1]);
    expect(original.map.get("k")).toEqual([1]);
    expect(original.list.length).toBe(1);
  });

  it("preserves keys that shadow inherited ones, including `__proto__`", () => {
    const value: unknown = JSON.parse('{ "__proto__": { "x": [1] }, "constructor": 2 }');
    const copy = clone(value);
    expect(JSON.stringify(copy)).toBe(JSON.stringify(value));
    expect(hashValue(copy)).toBe(hashValue(value));
    expect(Object.getPrototypeOf(copy)).toBe(Object.prototype);
  });

  it.each([[() => 1], [new Date(0)], [Symbol("s")], [/x/]])(
    "rejects a value that is not plain data: %s",
    (value) => {
      expect(() => clone({ value })).toThrow("only plain data");
    },
  );
});

describe("hash", () => {
  it("ignores the order of object keys but distinguishes all other differences", () => {
    expect(hashValue({ a: 1, b: 2 })).toBe(hashValue({ b: 2, a: 1 }));
    const values = [
      0,
      1,
      -1,
      0.5,
      "",
      "0",
      null,
      undefined,
      true,
      false,
      [],
      {},
      [0],
      [[0]],
      { a: 0 },
      new Map(),
      new Set(),
    ];
    expect(new Set(values.map(hashValue)).size).toBe(values.length);
    expect(hashValue(new Map([[1, 2]]))).not.toBe(hashValue(new Map([[2, 1]])));
    expect(hashValue(["ab", "c"])).not.toBe(hashValue(["a", "bc"]));
  });

  it("matches recorded values on every JavaScript engine", () => {
    expect(hashValue({ leader: "n3", term: 4, log: [1, 2, 3], latency: 0.1 })).toMatchInlineSnapshot(
      `"690ab7aeb136c529"`,
    );
    expect(hashValue("lightcone")).toMatchInlineSnapshot(`"b388f77e425580da"`);
  });

  it("has no collisions among 100,000 small integers", () => {
    const hashes = new Set<string>();
    for (let value = 0; value < 100_000; value++) hashes.add(hashValue(value));
    expect(hashes.size).toBe(100_000);
  });
});
