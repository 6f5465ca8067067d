import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { metricNames, scenarioReference } from "../../../src/scenario/index.ts";
import {
  migrateCheckName,
  migrateExpression,
  migrateGaugeSum,
  migrateMetricName,
} from "../../../src/scenario/migrate/v1-names.ts";

/** Every metric and check of version 1, with its name in version 2. */
const { metrics, checks } = JSON.parse(
  readFileSync(new URL("v1-names.json", import.meta.url), "utf8"),
) as Record<"metrics" | "checks", Record<string, string>>;

describe("migrateMetricName", () => {
  it.each(["", " of c1 c2", " from 1s to 2s", " to 2s", " number 3", " >= 4 of s", " <= 4"])(
    'converts every version 1 metric followed by "%s"',
    (clauses) => {
      expect(Object.keys(metrics).map((name) => migrateMetricName(name + clauses))).toEqual(
        Object.values(metrics).map((name) => name + clauses),
      );
    },
  );

  it("maps version 1 metrics to distinct metrics that exist", () => {
    expect(metricNames()).toEqual(expect.arrayContaining(Object.values(metrics)));
    expect(new Set(Object.values(metrics)).size).toBe(Object.keys(metrics).length);
  });

  it("accepts any whitespace, and does not rename nodes", () => {
    expect(migrateMetricName(" longest \t queue  of dropped")).toBe(" queue-length max  of dropped");
  });

  it("returns other text unchanged", () => {
    const texts = [...Object.values(metrics), "", "of answered", "answered twice", "constructor"];
    expect(texts.map(migrateMetricName)).toEqual(texts);
  });
});

describe("migrateGaugeSum", () => {
  it.each([
    [
      "waiting + waiting for cpu + in flight of slots",
      "queue-length + run-queue-length + in-flight of slots",
    ],
    ["out+overdue age + overdue", "in-flight-deliveries+overdue-age + overdue"],
  ])("converts %s", (text, expected) => {
    expect(migrateGaugeSum(text)).toBe(expected);
  });
});

describe("migrateCheckName", () => {
  it("converts every version 1 check to one that exists", () => {
    expect(Object.keys(checks).map(migrateCheckName)).toEqual(Object.values(checks));
    const reference = scenarioReference();
    // The table of keys renames the program in front of the slash.
    const names = Object.values(checks).map((name) => name.replace(/^two-phase\//, "two-phase-commit/"));
    expect(names.filter((name) => !reference.includes(`\n| \`${name}\` |`))).toEqual([]);
  });

  it("returns other text unchanged", () => {
    const texts = [...Object.values(checks), "", "raft/*", "tags-rise", "constructor"];
    expect(texts.map(migrateCheckName)).toEqual(texts);
  });
});

describe("migrateExpression", () => {
  it.each([
    [metrics, "metric(NAME) > 0"],
    [metrics, "2*metric( NAME from 1s)-metric(NAME) > 0"],
    [metrics, 'metric ("NAME", client=c1, from=2s) > 0'],
    [metrics, "metric(NAME node = s1) > 0"],
    [checks, "check(NAME) == valid"],
    [checks, "not (violated( 'NAME' ) or violated(NAME))"],
  ])("converts every name in template %#", (names, template) => {
    const fill = (name: string): string => template.replaceAll("NAME", name);
    expect(Object.keys(names).map(fill).map(migrateExpression)).toEqual(Object.values(names).map(fill));
  });

  it.each([
    ["answer(c1, 2) == answer (c2, 1)", "result(c1, 2) == result (c2, 1)"],
    ['answer(c1, 1) == "answer(c1, 1)"', 'result(c1, 1) == "answer(c1, 1)"'],
    [
      "metric(delivered) > 0 and violated(delivered)",
      "metric(network-delivered) > 0 and violated(at-least-once)",
    ],
    ["comes-back from 5s", "recovered from 5s"],
  ])("converts %s", (text, expected) => {
    expect(migrateExpression(text)).toBe(expected);
  });

  it.each(["leader <= 1 and candidate == 0", "count(leader-heard) == 1", "metric(answered", "check()", ""])(
    'returns "%s" unchanged',
    (text) => {
      expect(migrateExpression(text)).toBe(text);
    },
  );
});
