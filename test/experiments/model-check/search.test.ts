import { expect, it } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { openText } from "./open-text.ts";

// The expected counts are TLC's for the TwoPhase specification (Gray & Lamport, "Consensus on Transaction Commit",
// 2006).

function explore(managers: number, messages: "set" | "once" | "lossy", symmetry = false) {
  const exploration = new ModelChecker(
    openText(
      `cluster: { nodes: ${managers + 1}, program: two-phase-commit }\nmodelCheck: { messages: ${messages}, symmetry: ${symmetry} }`,
    ),
  );
  exploration.advance(Infinity);
  const { states, transitions, depth, properties } = exploration.finish("complete");
  return { states, transitions, depth, found: properties.map(({ name, finding }) => `${name} ${finding}`) };
}

it("has 288 states, 1,146 transitions and depth 11 with 3 resource managers and a persistent message set", () => {
  expect(explore(3, "set")).toEqual({
    states: 288,
    transitions: 1_146,
    depth: 11,
    found: ["two-phase-commit/consistency holds"],
  });
});

it("has 584 states when each message is delivered once, and 1,880 when any may be lost", () => {
  expect(explore(3, "once").states).toBe(584);
  expect(explore(3, "lossy").states).toBe(1_880);
});

it("has 80 and 314 states with 3 and 5 resource managers under symmetry reduction", () => {
  expect(explore(3, "set", true).states).toBe(80);
  expect(explore(5, "set", true).states).toBe(314);
});

it("does not mistake separate writes for duplicates in a store with idempotency keys", () => {
  const exploration = new ModelChecker(
    openText(`cluster: { nodes: 1, program: single-node, options: { idempotency: 24h } }
modelCheck: { operations: [{ write: [x, 1] }, { write: [y, 2] }, { write: [z, 3] }], always: [primary <= 1] }`),
  );
  exploration.advance(Infinity);
  // The ordered subsets of three writes: 1 + 3 + 6 + 6.
  expect(exploration.finish("complete").states).toBe(16);
});

it.each(["raft", "multi-paxos", "primary-backup", "chain", "abd"])(
  "explores as many states of %s if its node IDs do not start at 0",
  (program) => {
    const systems = [`db: { program: ${program}, nodes: 2 }`, "proxy: { program: load-balancer, calls: db }"];
    const [first, last] = [systems, systems.toReversed()].map((services) => {
      const text = `services: { ${services.join(", ")} }\nmodelCheck: { maxTimeouts: 2, maxCrashes: 1 }`;
      const exploration = new ModelChecker(openText(text));
      exploration.advance(Infinity);
      return exploration.finish("complete").states;
    });
    expect(first).toBeGreaterThan(1);
    expect(last).toBe(first);
  },
);
