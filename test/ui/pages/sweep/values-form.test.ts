import { expect, test } from "vitest";
import { parseValueList } from "../../../../src/experiments/index.ts";
import { parseSweepPlan, parseVariedValues } from "../../../../src/ui/pages/sweep/form/parse-plan.ts";
import {
  changeForm,
  initialParamValues,
  fromValuesForm,
  toValuesForm,
} from "../../../../src/ui/pages/sweep/form/values-form.ts";

test.each([
  [{ value: "0", range: ["0", "0.3"] }, "linear(0..0.3, 5)", "0 0.075 0.15 0.225 0.3"],
  [{ value: "50ms", range: ["1ms", "1s"] }, "log(1ms..1s, 5)", "1ms 5.62ms 31.6ms 178ms 1000ms"],
  [{ value: "3", range: ["1", "5"] }, "1, 2, 3, 4, 5", "1 2 3 4 5"],
  [{ value: "8", range: ["4", "64"] }, "linear(4..64, 5)", "4 19 34 49 64"],
  [{ value: "a", choices: ["a", "b"] }, "a, b", "a b"],
  [{ value: "5ms" }, "5ms", "5ms"],
] as const)("gives the parameter %j the initial values %s", (param, text, values) => {
  expect(initialParamValues(param)).toBe(text);
  const read = parseValueList(text);
  expect(read.ok && read.value.join(" ")).toBe(values);
});

test("converts between a series and a list", () => {
  const series = toValuesForm("linear(0..0.3, 4)");
  expect(series).toEqual({ kind: "linear", low: "0", high: "0.3", count: "4" });
  const list = changeForm(series, "list", ["0", "0.1", "0.2", "0.3"]);
  expect(fromValuesForm(list)).toBe("0, 0.1, 0.2, 0.3");
  expect(fromValuesForm(changeForm(list, "log", ["1", "10", "100"]))).toBe("log(1..100, 3)");
  const mixed = changeForm(list, "linear", ["1ms", "9ms", "lognormal(40ms, 0.3)"]);
  expect(fromValuesForm(mixed)).toBe("linear(1ms..9ms, 3)");
});

test("reports invalid values and rejects a plan with too many runs", () => {
  const problems = parseVariedValues([
    ["loss", "0, 0.1, 0"],
    ["", "1"],
    ["loss", "linear(0..)"],
    ["nodes", "3,,5"],
  ]).map((values) => (values.ok ? "" : values.error));
  expect(problems).toEqual([
    "0 is listed twice",
    "Which parameter?",
    "loss is already varied",
    'a value is missing in "3,,5"',
  ]);
  expect(parseSweepPlan([["loss", "0, 0.1"]], 50_000)).toEqual([["loss", ["0", "0.1"]]]);
  expect(parseSweepPlan([["loss", "0, 0.1"]], 50_001)).toBeUndefined();
});
