import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hashText } from "../../../src/base/index.ts";
import { HashRing } from "../../../src/services/load-balancer/hash-ring.ts";
import {
  allLeastLoaded,
  createPool,
  earliestLeastLoaded,
  findBySum,
  includes,
  listOf,
  MEMBERS,
  nextLeastLoaded,
  OPEN,
  setMember,
  totalOf,
  WARMING,
  WEIGHT,
  type Member,
} from "../../../src/services/load-balancer/pool.ts";

const member = fc.option(
  fc.record({
    isOpen: fc.boolean(),
    isWarming: fc.boolean(),
    weight: fc.integer({ min: 1, max: 3 }),
    load: fc.nat(2),
    pass: fc.nat(2),
  }),
  { nil: undefined },
);

it("answers every query as a scan does, after any updates", async () => {
  const initial = fc.uniqueArray(fc.tuple(fc.nat(20), member), {
    minLength: 1,
    selector: ([index]) => index,
  });
  await fc.assert(
    fc.property(initial, fc.array(fc.tuple(fc.nat(20), member)), (entries, updates) => {
      const model = new Map<number, Member | undefined>(entries);
      const backends = Array.from(model.keys()).sort((a, b) => a - b);
      const pool = createPool(backends, (backend) => model.get(backend));
      for (const [backend, changed] of updates) {
        setMember(pool, backend, changed);
        if (model.has(backend)) model.set(backend, changed);
        const members = backends.filter((one) => model.get(one) !== undefined);
        const open = members.filter((one) => model.get(one)!.isOpen);
        expect([listOf(pool, MEMBERS), listOf(pool, OPEN)]).toEqual([members, open]);
        expect(includes(pool, OPEN, backend)).toBe(open.includes(backend));
        expect(totalOf(pool, WARMING)).toBe(open.filter((one) => model.get(one)!.isWarming).length);
        if (open.length === 0) continue;
        const byWeight = open.flatMap((one) => new Array<number>(model.get(one)!.weight).fill(one));
        expect(byWeight.map((_, sum) => findBySum(pool, WEIGHT, sum + 0.5))).toEqual(byWeight);
        const least = Math.min(...open.map((one) => model.get(one)!.load));
        const tied = open.filter((one) => model.get(one)!.load === least);
        expect(allLeastLoaded(pool)).toEqual(tied);
        expect(nextLeastLoaded(pool, backend)).toBe(tied.find((one) => one >= backend) ?? tied[0]);
        expect(earliestLeastLoaded(pool)).toBe(
          tied.toSorted((a, b) => model.get(a)!.pass - model.get(b)!.pass)[0],
        );
      }
    }),
  );
});

it("finds the same owner on a hash ring as a scan does, with few or many members", async () => {
  const names = Array.from({ length: 30 }, (_, index) => `s${index}`);
  const ring = new HashRing(names);
  const points = names
    .flatMap((name, index) =>
      Array.from({ length: 160 }, (_, at) => [hashText(`${name}-${at}`), index] as const),
    )
    .sort(([a], [b]) => a - b);
  const point = fc.oneof(
    fc.nat(2 ** 32 - 1),
    fc.constant(2 ** 32 - 1),
    fc.constantFrom(...points.map(([at]) => at)),
  );
  await fc.assert(
    fc.property(
      fc.oneof(...[5, 30].map((maxLength) => fc.uniqueArray(fc.nat(29), { minLength: 1, maxLength }))),
      point,
      (members, key) => {
        const idle = { isOpen: true, isWarming: false, weight: 1, load: 0, pass: 0 };
        const pool = createPool(Array.from(names.keys()), (index) =>
          members.includes(index) ? idle : undefined,
        );
        const own = points.filter(([, index]) => members.includes(index));
        expect(ring.lookup(key, pool)).toBe((own.find(([at]) => at >= key) ?? own[0]!)[1]);
      },
    ),
  );
});
