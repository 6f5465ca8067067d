import { expect, it } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { openText } from "./open-text.ts";

/** What is found of one property of two-phase commit with two resource managers, and in how many steps. */
function judge(explore: string): string {
  const sections = `cluster: { nodes: 3, program: two-phase-commit }\nmodelCheck: { ${explore} }`;
  const exploration = new ModelChecker(openText(sections));
  exploration.advance(Infinity);
  const { finding, steps } = exploration.finish("complete").properties.at(-1)!;
  return steps === undefined ? finding : `${finding} ${steps}`;
}

it("always: every state is looked at, and the first that breaks it is a nearest one", () => {
  expect(judge("always: [committed <= 2]")).toBe("holds");
  // Both prepare, both votes arrive, the decision falls, and it arrives at one.
  expect(judge("always: [committed == 0]")).toBe("violated 6");
});

it("sometimes: there is a state, or there is none", () => {
  expect(judge("sometimes: [committed == 1 and prepared == 1]")).toBe("holds 6");
  expect(judge("sometimes: [committed == 1 and aborted == 1]")).toBe("violated");
});

it("eventually: everyone decides, unless the coordinator may crash and stay away", () => {
  expect(judge("eventually: [committed + aborted == 2]")).toBe("holds");
  expect(judge("maxCrashes: 1, eventually: [committed + aborted >= 1]")).toBe("violated 3");
});

it("eventually: bounds that stop a node leave the answer open", () => {
  expect(judge("maxTimeouts: 1, eventually: [committed + aborted == 2]")).toBe("unknown");
});
