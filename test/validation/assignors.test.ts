import { expect, it } from "vitest";
import { assignors } from "../../src/services/index.ts";

/** Example 1 in the documentation of Kafka 3.2's StickyAssignor class. */
it("matches the sticky assignment in Kafka's documentation", () => {
  const topics = new Map(["t0", "t1", "t2", "t3"].map((topic) => [topic, 2]));
  const members = ["C0", "C1", "C2"].map((id) => ({ id, topics: [...topics.keys()] }));
  const first = assignors.sticky(topics, members);
  expect(written(first)).toEqual(["C0: t0p0 t1p1 t3p0", "C1: t0p1 t2p0 t3p1", "C2: t1p0 t2p1"]);
  const withoutC1 = members.filter(({ id }) => id !== "C1");
  expect(written(assignors.sticky(topics, withoutC1, first))).toEqual([
    "C0: t0p0 t1p1 t3p0 t2p0",
    "C2: t1p0 t2p1 t0p1 t3p1",
  ]);
});

function written(assigned: ReturnType<typeof assignors.sticky<string>>): readonly string[] {
  return Array.from(assigned, ([id, ones]) =>
    [`${id}:`, ...ones.map(({ topic, partition }) => `${topic}p${partition}`)].join(" "),
  );
}
