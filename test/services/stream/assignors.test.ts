import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { assignors } from "../../../src/services/index.ts";

type Assigned = ReadonlyMap<string, readonly { readonly topic: string; readonly partition: number }[]>;

/** Formats partitions as in Kafka's documentation, such as `t0p1`. */
function written(assigned: Assigned): Record<string, string> {
  return Object.fromEntries(
    Array.from(assigned, ([id, ones]) => [
      id,
      ones.map(({ topic, partition }) => `${topic}p${partition}`).join(" "),
    ]),
  );
}

const everything = ["t0", "t1", "t2", "t3"];

function members(
  subscriptions: Readonly<Record<string, readonly string[]>>,
): { id: string; topics: string[] }[] {
  return Object.entries(subscriptions).map(([id, topics]) => ({ id, topics: [...topics] }));
}

describe("range", () => {
  const two = members({ C0: everything, C1: everything });

  it("assigns each member a contiguous range of each topic, as in the RangeAssignor example", () => {
    const topics = new Map(Object.entries({ t0: 3, t1: 3 }));
    expect(written(assignors.range(topics, two))).toEqual({
      C0: "t0p0 t0p1 t1p0 t1p1",
      C1: "t0p2 t1p2",
    });
  });

  it("considers only the members that subscribe to a topic", () => {
    const topics = new Map(Object.entries({ t0: 4, t1: 5 }));
    const three = members({ C2: ["t1"], C1: ["t0", "t1"], C0: ["t1"] });
    expect(written(assignors.range(topics, three))).toEqual({
      C0: "t1p0 t1p1",
      C1: "t0p0 t0p1 t0p2 t0p3 t1p2 t1p3",
      C2: "t1p4",
    });
  });
});

/**
 * The second example in the documentation of both RoundRobinAssignor and StickyAssignor: three members that subscribe
 * to one, two and three topics.
 */
const uneven = {
  topics: new Map(Object.entries({ t0: 1, t1: 2, t2: 3 })),
  C1: ["t0", "t1"],
  C2: ["t0", "t1", "t2"],
};

describe("round-robin", () => {
  it("assigns all partitions in turn, as in the first RoundRobinAssignor example", () => {
    const topics = new Map(Object.entries({ t0: 3, t1: 3 }));
    expect(written(assignors["round-robin"](topics, members({ C0: everything, C1: everything })))).toEqual({
      C0: "t0p0 t0p2 t1p1",
      C1: "t0p1 t1p0 t1p2",
    });
  });

  it("skips members that do not subscribe to a topic, as in the second example", () => {
    const { topics, C1, C2 } = uneven;
    expect(written(assignors["round-robin"](topics, members({ C0: ["t0"], C1, C2 })))).toEqual({
      C0: "t0p0",
      C1: "t1p0",
      C2: "t1p1 t2p0 t2p1 t2p2",
    });
    expect(written(assignors["round-robin"](topics, members({ C1, C2 })))).toEqual({
      C1: "t0p0 t1p1",
      C2: "t1p0 t2p0 t2p1 t2p2",
    });
  });
});

describe("sticky", () => {
  it("balances uneven subscriptions, as in the second StickyAssignor example", () => {
    const { topics, C1, C2 } = uneven;
    const first = assignors.sticky(topics, members({ C0: ["t0"], C1, C2 }));
    expect(written(first)).toEqual({ C0: "t0p0", C1: "t1p0 t1p1", C2: "t2p0 t2p1 t2p2" });
    expect(written(assignors.sticky(topics, members({ C1, C2 }), first))).toEqual({
      C1: "t1p0 t1p1 t0p0",
      C2: "t2p0 t2p1 t2p2",
    });
  });

  it("moves only the partitions that a new member needs", () => {
    const topics = new Map(Object.entries({ t0: 8 }));
    const first = assignors.sticky(topics, members({ C0: ["t0"], C1: ["t0"] }));
    const second = assignors.sticky(topics, members({ C0: ["t0"], C1: ["t0"], C2: ["t0"] }), first);
    expect(written(second)).toEqual({ C0: "t0p0 t0p2 t0p4", C1: "t0p1 t0p3 t0p5", C2: "t0p6 t0p7" });
  });

  it("revokes the partitions of unsubscribed and deleted topics", () => {
    const before = new Map(
      Object.entries({
        C0: [
          { topic: "t0", partition: 0 },
          { topic: "t9", partition: 0 },
        ],
      }),
    );
    const next = assignors.sticky(new Map([["t0", 1]]), members({ C0: ["t9"], C1: ["t0"] }), before);
    expect(written(next)).toEqual({ C0: "", C1: "t0p0" });
  });
});

const topics = fc.array(fc.nat(6), { minLength: 1, maxLength: 4 });
const subscriptions = fc.array(fc.subarray(everything), { minLength: 1, maxLength: 6 });
const idsOf = (some: readonly string[][]) => some.map((own, index) => ({ id: `C${index}`, topics: own }));

describe("assignor properties", () => {
  it.each(Object.entries(assignors))(
    "%s assigns each partition to exactly one subscribed member",
    async (_, assign) => {
      await fc.assert(
        fc.property(topics, subscriptions, (sizes, some) => {
          const all = new Map(sizes.map((size, index) => [`t${index}`, size]));
          const assigned = [...assign(all, idsOf(some))].flatMap(([id, ones]) =>
            ones.map((one) => ({ id, ...one })),
          );
          for (const { id, topic } of assigned) expect(some[Number(id.slice(1))]).toContain(topic);
          const expected = [...all].filter(([topic]) => some.some((own) => own.includes(topic)));
          const names = new Set(assigned.map(({ topic, partition }) => `${topic}p${partition}`));
          expect(names.size).toBe(assigned.length);
          expect(assigned.length).toBe(expected.reduce((sum, [, size]) => sum + size, 0));
        }),
      );
    },
  );

  it("sticky is balanced regardless of the previous assignment", async () => {
    await fc.assert(
      fc.property(topics, subscriptions, subscriptions, (sizes, old, some) => {
        const all = new Map(sizes.map((size, index) => [`t${index}`, size]));
        const next = assignors.sticky(all, idsOf(some), assignors.sticky(all, idsOf(old)));
        expect(idsOf(some).filter((member) => hasTooMany(next, member, idsOf(some)))).toEqual([]);
      }),
    );
  });

  it("sticky moves the minimum number of partitions if all subscriptions are equal", async () => {
    await fc.assert(
      fc.property(topics, subscriptions, fc.integer({ min: 1, max: 6 }), (sizes, old, count) => {
        const all = new Map(sizes.map((size, index) => [`t${index}`, size]));
        const first = assignors.sticky(all, idsOf(old));
        const next = assignors.sticky(all, idsOf(Array.from({ length: count }, () => everything)), first);
        expect(countRetained(first, next)).toBe(maxRetained(first, next));
      }),
    );
  });
});

/** Returns whether another member has at least two fewer partitions and could take one of this member's. */
function hasTooMany(next: Assigned, { id }: { readonly id: string }, all: ReturnType<typeof idsOf>): boolean {
  const own = next.get(id)!;
  return all.some(
    (other) =>
      own.length > next.get(other.id)!.length + 1 && own.some(({ topic }) => other.topics.includes(topic)),
  );
}

function countRetained(first: Assigned, next: Assigned): number {
  const had = new Set(Array.from(first, ([id, ones]) => ones.map((one) => JSON.stringify([id, one]))).flat());
  return Array.from(
    next,
    ([id, ones]) => ones.filter((one) => had.has(JSON.stringify([id, one]))).length,
  ).reduce((sum, kept) => sum + kept);
}

/**
 * Returns the maximum number of partitions that a balanced assignment can leave in place. The larger quotas go to the
 * members that had the most.
 */
function maxRetained(first: Assigned, next: Assigned): number {
  const total = [...next.values()].flat().length;
  const had = Array.from(next.keys(), (id) => first.get(id)?.length ?? 0).toSorted(
    (one, other) => other - one,
  );
  return had.reduce(
    (sum, own, rank) =>
      sum + Math.min(own, Math.floor(total / next.size) + (rank < total % next.size ? 1 : 0)),
    0,
  );
}
