import { expect, it } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { openText } from "./open-text.ts";

/** Checks one property of two-phase commit with two resource managers. Returns the finding and its number of steps. */
function judge(explore: string): string {
  const sections = `cluster: { nodes: 3, program: two-phase-commit }\nmodelCheck: { ${explore} }`;
  const exploration = new ModelChecker(openText(sections));
  exploration.advance(Infinity);
  const { finding, steps } = exploration.finish("complete").properties.at(-1)!;
  return steps === undefined ? finding : `${finding} ${steps}`;
}

it("always: checks every state and reports the shortest counterexample", () => {
  expect(judge("always: [committed <= 2]")).toBe("holds");
  // Six steps: two prepares, two vote deliveries, the decision, and its delivery to one participant.
  expect(judge("always: [committed == 0]")).toBe("violated 6");
});

it("sometimes: holds exactly when a matching state is reachable", () => {
  expect(judge("sometimes: [committed == 1 and prepared == 1]")).toBe("holds 6");
  expect(judge("sometimes: [committed == 1 and aborted == 1]")).toBe("violated");
});

it("eventually: every participant decides unless the coordinator can crash permanently", () => {
  expect(judge("eventually: [committed + aborted == 2]")).toBe("holds");
  expect(judge("maxCrashes: 1, eventually: [committed + aborted >= 1]")).toBe("violated 3");
});

it("eventually: is unknown if the bounds stop a node", () => {
  expect(judge("maxTimeouts: 1, eventually: [committed + aborted == 2]")).toBe("unknown");
});
