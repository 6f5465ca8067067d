import { expect, it } from "vitest";
import { ModelChecker } from "../../../src/experiments/index.ts";
import { parseScenario } from "../../../src/scenario/index.ts";
import { openText } from "./open-text.ts";

/** Checks one property of two-phase commit with two resource managers. Returns the finding and its number of steps. */
function checkModel(explore: string): string {
  const sections = `cluster: { nodes: 3, program: two-phase-commit }\nmodelCheck: { ${explore} }`;
  const exploration = new ModelChecker(openText(sections));
  exploration.advance(Infinity);
  const { finding, steps } = exploration.finish("complete").properties.at(-1)!;
  return steps === undefined ? finding : `${finding} ${steps}`;
}

it("always: checks every state and reports the shortest counterexample", () => {
  expect(checkModel("always: [committed <= 2]")).toBe("holds");
  // Six steps: two prepares, two vote deliveries, the decision, and its delivery to one participant.
  expect(checkModel("always: [committed == 0]")).toBe("violated 6");
});

it("sometimes: holds exactly when a matching state is reachable", () => {
  expect(checkModel("sometimes: [committed == 1 and prepared == 1]")).toBe("holds 6");
  expect(checkModel("sometimes: [committed == 1 and aborted == 1]")).toBe("violated");
});

it("eventually: every participant decides unless the coordinator can crash permanently", () => {
  expect(checkModel("eventually: [committed + aborted == 2]")).toBe("holds");
  expect(checkModel("maxCrashes: 1, eventually: [committed + aborted >= 1]")).toBe("violated 3");
});

it("eventually: is unknown if the bounds stop a node", () => {
  expect(checkModel("maxTimeouts: 1, eventually: [committed + aborted == 2]")).toBe("unknown");
});

it.each([
  ["always: [committed == 0 or aborted == 0]", "holds"],
  ["always: [not (committed > 0 and working > 0)]", "holds"],
  ["always: [committed - aborted < 1]", "violated 6"],
  ["sometimes: [2 * committed / 4 == 0.5 and prepared == committed]", "holds 6"],
  ["eventually: [committed == 2 or aborted == 2]", "holds"],
  // A sum of roles counts each node once.
  ["always: [committed + committed <= 2]", "holds"],
])("evaluates %s", (property, finding) => {
  expect(checkModel(property)).toBe(finding);
});

it.each([
  ["aborted + comitted == 2", 10, 'unknown role "comitted"', "committed"],
  ["committed", 0, "a property must be a condition that is true or false", undefined],
  ["committed = 1", 10, '"=" is not allowed in a property', undefined],
  [
    "committed / aborted > 1",
    10,
    "the divisor must be a nonzero constant, because the number of nodes in a role can be 0",
    undefined,
  ],
  ["leaders() == 1", 0, 'a property cannot call a function, but found "leaders()"', undefined],
])("rejects %s", (condition, offset, problem, nearest) => {
  const text = `lightcone: 2\ntitle: t\nrun: { until: 1s }\ncluster: { program: two-phase-commit }\nmodelCheck:\n  always:\n    - ${condition}\n`;
  const parsed = parseScenario(text, "test.yaml");
  const errors = parsed.ok ? [] : parsed.error;
  expect(errors.map((error) => [error.line, error.column, error.problem, error.nearest])).toEqual([
    [7, 7 + offset, problem, nearest],
  ]);
});
