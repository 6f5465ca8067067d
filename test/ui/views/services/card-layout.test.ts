import fc from "fast-check";
import { expect, test } from "vitest";
import { callGraphOf } from "../../../../src/session/analysis/load/call-graph.ts";
import {
  layoutCards,
  type CallLine,
  type Card,
} from "../../../../src/ui/views/services/graph/card-layout.ts";
import type { Box, GraphViewport } from "../../../../src/ui/views/services/graph/graph-layout.ts";
import { loadInfo, type TestGroup } from "../../../session/analysis/load/load-info.ts";

const LESSON = { width: 664, height: 119, textSize: 12 };
const RUN_PAGE = { width: 825, height: 167, textSize: 12 };
const PHONE = { width: 390, height: 180, textSize: 12 };
const PROJECTOR = { width: 960, height: 300, textSize: 20 };

/** Random call graphs in which clients or an earlier service call each service. Leaf services may call a store. */
const graphs = fc
  .record({
    callers: fc.array(fc.nat(), { minLength: 1, maxLength: 8 }),
    clients: fc.integer({ min: 1, max: 2 }),
    hasBalancer: fc.boolean(),
    hasStore: fc.boolean(),
  })
  .map(({ callers, clients, hasBalancer, hasStore }): TestGroup[] => {
    const calls = callers.map((): string[] => []);
    callers.forEach((caller, index) => {
      if (index > 0) calls[caller % index]!.push(`service${index}x`);
    });
    if (hasStore) for (const all of calls) if (all.length === 0) all.push("store");
    const first = hasBalancer ? "gateway" : "service0x";
    return [
      ...(hasBalancer ? [{ name: "gateway", kind: "load-balancer", calls: ["service0x"] } as const] : []),
      ...calls.map((to, index): TestGroup => ({ name: `service${index}x`, kind: "service", calls: to })),
      ...(hasStore ? [{ name: "store", kind: "store", nodes: 3 } as const] : []),
      ...Array.from({ length: clients }, (_, index): TestGroup => {
        return { name: `people${index}x`, kind: "clients", calls: [first] };
      }),
    ];
  });

const meet = (a: Box, b: Box): boolean => a.x0 < b.x1 && b.x0 < a.x1 && a.y0 < b.y1 && b.y0 < a.y1;

const isWithin = ({ box, bar, lines }: Card, { width, height }: GraphViewport): boolean =>
  box.x0 >= 0 && box.x1 <= width && box.y0 >= 0 && box.y1 <= height && bar.y1 - bar.y0 > 4 && lines >= 1;

/** Returns the segments of a line as thin boxes. */
const partsOf = ({ points }: CallLine): Box[] =>
  points.slice(1).map((to, index) => {
    const from = points[index]!;
    return {
      x0: Math.min(from.x, to.x),
      x1: Math.max(from.x, to.x) + 0.1,
      y0: Math.min(from.y, to.y),
      y1: Math.max(from.y, to.y) + 0.1,
    };
  });

test("lays out up to eight services without overlapping cards or lines that cross a card", () => {
  fc.assert(
    fc.property(graphs, fc.constantFrom(LESSON, RUN_PAGE, PHONE, PROJECTOR), (groups, space) => {
      const { cards, lines } = layoutCards(callGraphOf(loadInfo(groups)), space);
      expect(cards.length).toBe(groups.length);
      expect(lines.length).toBe(groups.reduce((sum, { calls = [] }) => sum + calls.length, 0));
      expect(cards.filter((card) => !isWithin(card, space))).toEqual([]);
      const others = (index: number): Box[] => cards.slice(index + 1).map(({ box }) => box);
      const inTheWay = lines.flatMap(partsOf);
      const covered = cards.filter(({ box }, index) =>
        [...others(index), ...inTheWay].some((other) => meet(box, other)),
      );
      expect(covered).toEqual([]);
    }),
  );
});

test("keeps the default text size for a chain of six services", () => {
  const chain = Array.from({ length: 6 }, (_, index): TestGroup => {
    return { name: `s${index}x`, kind: "service", calls: index < 5 ? [`s${index + 1}x`] : [] };
  });
  const groups = [...chain, { name: "people", kind: "clients", calls: ["s0x"] } as const];
  expect(layoutCards(callGraphOf(loadInfo(groups)), LESSON).textSize).toBe(LESSON.textSize);
});

test("merges lines to different systems only if they have the same callers", () => {
  const groups: TestGroup[] = [
    { name: "site", kind: "service", calls: ["cart", "search"] },
    { name: "cart", kind: "service", calls: ["prices", "stock"] },
    { name: "search", kind: "service", calls: ["prices"] },
    { name: "prices", kind: "service" },
    { name: "stock", kind: "service" },
    { name: "people", kind: "clients", calls: ["site"] },
  ];
  const { lines } = layoutCards(callGraphOf(loadInfo(groups)), RUN_PAGE);
  const turnOf = (to: string): number => lines.find((line) => line.to === to)!.points.at(-2)!.x;
  expect(turnOf("cart")).toBe(turnOf("search"));
  expect(turnOf("prices")).not.toBe(turnOf("stock"));
});
