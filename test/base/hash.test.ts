import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  createAppendList,
  createDigest,
  DenseMap,
  type Digest,
  forkList,
  formatDigest,
  hashValue,
  mix,
  mixFour,
  mixString,
  mixValue,
  PersistentMap,
  pushTo,
  truncate,
  valuesOf,
} from "../../src/base/index.ts";
import { scaledRuns } from "../thorough.ts";

type Four = readonly [number, number, number, number];

function digestOf(quadruples: readonly Four[]): string {
  const digest = createDigest();
  for (const [a, b, c, d] of quadruples) mixFour(digest, a, b, c, d);
  return formatDigest(digest);
}

const word = fc.oneof(fc.nat(8), fc.integer());
const four = fc.tuple(word, word, word, word);

describe("a digest of quadruples", () => {
  it("distinguishes inputs that differ slightly in several words", () => {
    const seen = new Set<string>();
    const near = [0, 1, 2, 3, 65_536, 65_537, 131_072, -1, 0x7fffffff, 1_000_000, 1_000_001, 2_000_000];
    for (const a of near)
      for (const b of near) for (const c of near) for (const d of near) seen.add(digestOf([[a, b, c, d]]));
    expect(seen.size).toBe(near.length ** 4);
  });

  it("depends on every word and on the order", async () => {
    await fc.assert(
      fc.property(
        fc.array(four, { minLength: 1, maxLength: 8 }),
        fc.nat(),
        fc.nat(3),
        fc.integer(),
        (all, at, place, value) => {
          const index = at % all.length;
          const changed = all.map((one, i) =>
            i === index ? (one.with(place, value) as unknown as Four) : one,
          );
          const isSame = all[index]![place] === value;
          expect(digestOf(changed) === digestOf(all)).toBe(isSame);
          const reversed = all.toReversed();
          expect(digestOf(reversed) === digestOf(all)).toBe(String(reversed) === String(all));
        },
      ),
      { numRuns: scaledRuns(2000) },
    );
  });
});

describe("the hash of an append list", () => {
  it("depends only on its values, regardless of earlier forks, truncations, appends and hashes", async () => {
    const step = fc.record({
      list: fc.nat(3),
      do: fc.constantFrom("push", "push", "cut", "fork", "hash", "hash"),
      amount: fc.nat(600),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const lists = [createAppendList<number>()];
        let next = 0;
        for (const { list: pick, do: action, amount } of steps) {
          const list = lists[pick % lists.length]!;
          if (action === "push") for (let count = 0; count < amount; count++) pushTo(list, next++);
          else if (action === "cut") truncate(list, amount);
          else if (action === "fork" && lists.length < 4) lists.push(forkList(list));
          else expect(hashValue(list)).toBe(hashValue(createAppendList(valuesOf(list))));
        }
      }),
      { numRuns: scaledRuns(300) },
    );
  });

  it("changes with any value and with the length", () => {
    const values = Array.from({ length: 700 }, (_, index) => index);
    const hashes = [0, 255, 256, 511, 512, 699].map((at) => hashValue(createAppendList(values.with(at, -1))));
    const shorter = [0, 255, 256, 257, 699].map((length) =>
      hashValue(createAppendList(values.slice(0, length))),
    );
    const all = [hashValue(createAppendList(values)), ...hashes, ...shorter];
    expect(new Set(all).size).toBe(all.length);
  });
});

it("the hash of a map depends on its entries, not on its implementation", () => {
  const entries = [
    [3, { a: 1 }],
    [1, "text"],
  ] as const;
  const hashes = [new Map<number, unknown>(entries), new PersistentMap<number, unknown>(entries)].map(
    hashValue,
  );
  expect(hashes).toEqual([hashValue(new DenseMap<unknown>(entries)), hashes[0]]);
  expect(hashes[0]).not.toBe(hashValue(new Map<number, unknown>(entries.toReversed())));
});

it("hashes a record with any key and any prototype", () => {
  const record = { constructor: 1, kind: "record" };
  expect(hashValue(Object.assign(Object.create(null) as object, record))).toBe(hashValue(record));
  expect(hashValue({ ...record, constructor: 2 })).not.toBe(hashValue(record));
});

describe("the hash of an object", () => {
  /** Reference implementation of `mixValue`: mixes keys in lexicographic order, each followed by its value. */
  function mixPlainly(digest: Digest, value: unknown): void {
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      mixValue(digest, value);
      return;
    }
    const keys = Object.keys(value).sort();
    mix(digest, 0x50 + keys.length);
    for (const key of keys) {
      mixString(digest, key);
      mixPlainly(digest, (value as Record<string, unknown>)[key]);
    }
  }

  it("depends on its sorted keys and their values, whether or not its shape is cached", async () => {
    const scalar = fc.oneof(
      fc.integer(),
      fc.double(),
      fc.boolean(),
      fc.constantFrom(null, undefined, -0),
      fc.string(),
    );
    const key = fc.constantFrom("kind", "term", "isDirty", "log", "votes", "z", "constructor");
    const value = fc.letrec((tie) => ({
      any: fc.oneof({ maxDepth: 3 }, scalar, fc.array(scalar), tie("record")),
      record: fc.dictionary(key, tie("any"), { noNullPrototype: true }),
    })).record;
    await fc.assert(
      fc.property(value, (record) => {
        const plain = createDigest();
        mixPlainly(plain, record);
        expect(hashValue(record)).toBe(formatDigest(plain));
        expect(hashValue(record)).toBe(formatDigest(plain));
      }),
      { numRuns: scaledRuns(200) },
    );
  });

  it("depends on the values of an append list even when the shape cache is full", () => {
    const list = createAppendList([7]);
    const other = Object.fromEntries(Object.entries(list).reverse());
    const [first] = Object.keys(other);
    for (let shape = 0; shape < 20; shape++) hashValue({ [first!]: 0, [`key ${shape}`]: 0 });
    expect(hashValue(other)).toBe(hashValue(list));
  });

  it("is zero-padded to 16 digits", () => {
    expect(formatDigest({ high: 0, low: 0 })).toBe("0000000000000000");
  });
});
