import { expect, it } from "vitest";
import { parseValueList } from "../../../src/experiments/index.ts";

it.each([
  ["0, 0.1,0.2", ["0", "0.1", "0.2"]],
  ["150ms..300ms, lognormal(5ms, 0.4)", ["150ms..300ms", "lognormal(5ms, 0.4)"]],
  ["linear(0..0.3, 7)", ["0", "0.05", "0.1", "0.15", "0.2", "0.25", "0.3"]],
  ["linear(100/s..300/s, 3)", ["100/s", "200/s", "300/s"]],
  ["log(1ms..1s, 4)", ["1ms", "10ms", "100ms", "1000ms"]],
  ["log(1..100, 5)", ["1", "3.16", "10", "31.6", "100"]],
  ["log(1..1048576, 21)", Array.from({ length: 21 }, (_, power) => String(2 ** power))],
  ["log(1..1.4641, 5)", ["1", "1.1", "1.21", "1.331", "1.4641"]],
  ["log(1000ms..1020ms, 6)", ["1000ms", "1004ms", "1008ms", "1012ms", "1016ms", "1020ms"]],
  ["0, log(0.001..0.1, 3)", ["0", "0.001", "0.01", "0.1"]],
])("parses %s", (text, values) => {
  expect(parseValueList(text)).toEqual({ ok: true, value: values });
});

it.each([
  ["1,,2", "a value is missing"],
  ["linear(0..1)", "needs a range and a number of values"],
  ["linear(0..1, 1)", "from 2 to 10000"],
  ["linear(0..1, 20000)", "from 2 to 10000"],
  ["linear(5, 7)", '"5" is not a range'],
  ["log(0..1, 3)", "greater than 0"],
])("rejects %s", (text, problem) => {
  expect(parseValueList(text)).toMatchObject({
    ok: false,
    error: expect.stringContaining(problem) as string,
  });
});
