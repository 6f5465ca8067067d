import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Call, Edge } from "../../src/rpc/index.ts";
import { nextNode } from "../../src/rpc/target.ts";

it("chooses the same next node as a scan of the replicas that are not excluded", async () => {
  const replicas = [3, 4, 5, 7, 8];
  const random = fc.nat(99).map((percent) => percent / 100);
  const target = fc.constantFrom("random", "sticky");
  await fc.assert(
    fc.property(
      fc.nat(9),
      fc.array(fc.nat(9), { minLength: 1 }),
      random,
      target,
      (node, excluded, draw, kind) => {
        const after = replicas.indexOf(node) + 1;
        const others = [...replicas.slice(after), ...replicas.slice(0, after)].filter(
          (id) => !excluded.includes(id),
        );
        fc.pre(others.length > 0);
        const edge = { options: { target: kind } } as Edge;
        expect(nextNode(edge, { node } as Call, replicas, draw, excluded)).toBe(
          others[kind === "random" ? Math.floor(draw * others.length) : 0],
        );
      },
    ),
  );
});
