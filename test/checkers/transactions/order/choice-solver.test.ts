import { expect, it } from "vitest";
import { ChoiceSolver, type Choice } from "../../../../src/checkers/transactions/order/polygraph-search.ts";
import { IncrementalOrder } from "../../../../src/checkers/transactions/order/incremental-order.ts";
import { createDraw, type Draw } from "../../random-history.ts";
import { isThorough, scaledRuns } from "../../../thorough.ts";

type Edge = readonly [from: number, to: number];

function drawEdges(nodes: number, count: number, draw: Draw): Edge[] {
  return Array.from({ length: count }, () => [draw(nodes), draw(nodes)] as const).filter(([a, b]) => a !== b);
}

/** Detects a cycle by repeatedly removing nodes that have no incoming edge. */
function hasCycle(nodes: number, edges: readonly Edge[]): boolean {
  let left = Array.from({ length: nodes }, (_, node) => node);
  for (;;) {
    const kept = left.filter((node) => edges.some(([from, to]) => to === node && left.includes(from)));
    if (kept.length === left.length) return kept.length > 0;
    left = kept;
  }
}

function solve(nodes: number, known: readonly Edge[], choices: readonly Choice[]): ChoiceSolver | undefined {
  const order = new IncrementalOrder(Int32Array.from({ length: nodes }, (_, node) => node));
  if (!known.every(([from, to]) => order.add(from, to, -1))) return undefined;
  const solver = new ChoiceSolver(order);
  for (const choice of choices) solver.add(choice);
  for (;;) {
    const outcome = solver.advance();
    if (outcome !== "running") return outcome === "decided" ? solver : undefined;
  }
}

it("finds a solution exactly when some set of choices leaves the graph acyclic", () => {
  const counts = { solved: 0, unsolved: 0 };
  for (let seed = 0; seed < scaledRuns(150); seed++) {
    const draw = createDraw(seed);
    const nodes = 5 + draw(4);
    const known = drawEdges(nodes, 3, draw);
    const sides = Array.from({ length: 8 }, () => [drawEdges(nodes, 2, draw), drawEdges(nodes, 2, draw)]);
    const filled = sides.filter(([a, b]) => a!.length > 0 && b!.length > 0) as [Edge[], Edge[]][];
    const ways = Array.from({ length: 1 << filled.length }, (_, way) =>
      filled.flatMap((both, index) => both[(way >> index) & 1]!),
    );
    const isPossible = ways.some((chosen) => !hasCycle(nodes, [...known, ...chosen]));
    const solver = solve(
      nodes,
      known,
      filled.map(([a, b]) => [a.flat(), b.flat()]),
    );
    expect(`seed ${seed}: ${solver !== undefined}`).toBe(`seed ${seed}: ${isPossible}`);
    counts[isPossible ? "solved" : "unsolved"]++;
    if (solver === undefined) continue;
    const { position } = solver.order;
    const isKept = ([from, to]: Edge): boolean => position[from]! < position[to]!;
    expect(known.every(isKept)).toBe(true);
    expect(filled.every((both) => both.some((edges) => edges.every(isKept)))).toBe(true);
  }
  expect(Math.min(counts.solved, counts.unsolved)).toBeGreaterThan(scaledRuns(15));
});

it("finds a solution when an order is planted among thousands of choices", () => {
  for (let seed = 0; seed < (isThorough ? 5 : 2); seed++) {
    const draw = createDraw(seed);
    const nodes = 60;
    const hidden = Array.from({ length: nodes }, () => draw(1 << 30));
    const choices = Array.from({ length: 1500 }, (): Choice => {
      const [one, other] = [drawEdges(nodes, 3, draw), drawEdges(nodes, 3, draw)];
      const sorted = one.map(([a, b]) => (hidden[a]! < hidden[b]! ? [a, b] : [b, a]));
      return draw(2) === 0 ? [sorted.flat(), other.flat()] : [other.flat(), sorted.flat()];
    }).filter(([a, b]) => a.length > 0 && b.length > 0);
    const position = solve(nodes, [], choices)?.order.position;
    expect(position).toBeDefined();
    const isKept = (side: readonly number[]): boolean =>
      side.every((from, at) => at % 2 === 1 || position![from]! < position![side[at + 1]!]!);
    expect(choices.every(([a, b]) => isKept(a) || isKept(b))).toBe(true);
  }
});
