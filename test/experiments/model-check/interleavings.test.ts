import { expect, it } from "vitest";
import type { ClusterSpec, Program } from "../../../src/runtime/index.ts";
import { NO_BOUNDS } from "../../../src/experiments/model-check/bounds.ts";
import { countInterleavings } from "../../../src/experiments/model-check/interleavings.ts";
import { Search } from "../../../src/experiments/model-check/search.ts";
import { compile } from "../../../src/scenario/index.ts";
import { openText } from "./open-text.ts";

/**
 * Returns a program whose nodes record the senders of their messages in order. At startup, each node sends one message
 * to `receiverOf(self)`.
 */
function lettersTo(receiverOf: (self: number) => number): Program {
  return {
    name: "letters",
    messages: { Letter: { family: "other" } },
    timers: [],
    init(_options, ctx) {
      ctx.send(receiverOf(ctx.self), { kind: "Letter" });
      return { from: [] as number[] };
    },
    onMessage: (state, from) => void (state as { from: number[] }).from.push(from),
    onTimer: () => undefined,
    onRestart: () => ({ from: [] }),
    display: { describe: () => ({ rows: [] }) },
  };
}

function ordersOf(
  nodes: number,
  receiverOf: (self: number) => number,
  bounds: Partial<typeof NO_BOUNDS> = {},
): number {
  const spec = compile(openText(`cluster: { nodes: ${nodes}, program: ping }`));
  const program = lettersTo(receiverOf);
  const own: ClusterSpec = { ...spec, nodes: spec.nodes.map((node) => ({ ...node, program })) };
  return countInterleavings(new Search(own, { ...NO_BOUNDS, messages: "once", ...bounds }), 100_000);
}

it("n messages to n nodes have one interleaving, and n messages to one node have n!", () => {
  expect([1, 2, 3, 4, 5].map((nodes) => ordersOf(nodes, (self) => self))).toEqual([1, 1, 1, 1, 1]);
  expect([1, 2, 3, 4, 5].map((nodes) => ordersOf(nodes, () => 0))).toEqual([1, 2, 6, 24, 120]);
});

it("counts each message as delivered or lost: n! × 2^n interleavings", () => {
  expect([1, 2, 3].map((nodes) => ordersOf(nodes, () => 0, { messages: "lossy" }))).toEqual([2, 8, 48]);
});

it("counts the interleavings with a duplicate: n! + n × (n + 1)! / 2", () => {
  expect([1, 2, 3].map((nodes) => ordersOf(nodes, () => 0, { maxDuplicates: 1 }))).toEqual([2, 8, 42]);
});
