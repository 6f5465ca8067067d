import { expect, test } from "vitest";
import { allMetrics, scenarioReference, serializeScenarioSchema } from "../../src/scenario/index.ts";
import { commonMetrics } from "../../src/scenario/metrics/registry.ts";

/**
 * Checks the generated files: the JSON Schema for editors, the format reference, and tables of the metrics that the
 * web app's engine does not load until a run ends. After an intentional change to the schema or a metric, regenerate
 * them:
 *
 *     npx vitest run --project unit test/scenario/generated.test.ts -u
 */
test("public/scenario.schema.json is up to date", async () => {
  await expect(serializeScenarioSchema()).toMatchFileSnapshot("../../public/scenario.schema.json");
});

test("docs/scenario-format.md is up to date", async () => {
  await expect(scenarioReference()).toMatchFileSnapshot("../../docs/scenario-format.md");
});

test("the reference describes every key of the schema", () => {
  const reference = scenarioReference();
  const missing = new Set<string>();
  JSON.parse(serializeScenarioSchema(), (key, value: unknown) => {
    if (key === "properties")
      for (const name of Object.keys(value as object))
        if (!reference.includes(`\`${name}\``)) missing.add(name);
    return value;
  });
  expect(Array.from(missing)).toEqual([]);
});

test("src/scenario/metrics/known-metrics.ts is up to date", async () => {
  const groups = new Map<string, string[]>();
  for (const metric of commonMetrics) {
    const { name, unit, hasWindow, scope, needsHistory, isSampled, hasLevel, readsRecovery } = metric;
    const needs = needsHistory
      ? "history"
      : hasLevel
        ? "level"
        : isSampled
          ? "samples"
          : readsRecovery
            ? "recovery"
            : metric.needsPrices
              ? "prices"
              : metric.side;
    const isTallied = metric.fromCounts !== undefined || metric.coverage !== undefined;
    const tally = metric.isEstimated === true ? "estimate" : isTallied ? "exact" : undefined;
    const facts = [unit, hasWindow, scope, needs, tally]
      .map((fact) => JSON.stringify(fact) ?? "undefined")
      .join(", ");
    groups.set(facts, [...(groups.get(facts) ?? []), JSON.stringify(name)]);
  }
  const lines = Array.from(groups, ([facts, names]) => `  [${facts}, [${names.join(", ")}]],\n`);
  const units = allMetrics()
    .slice(commonMetrics.length)
    .map(({ name, unit }) => `["${name}", "${unit}"]`);
  const fractions = allMetrics()
    .filter(({ isFraction }) => isFraction)
    .map(({ name }) => JSON.stringify(name));
  const text = `import type { CallSide, Scope, Unit } from "./metric.ts";

type KnownMetrics = readonly [
  unit: Unit,
  hasWindow: boolean,
  scope: Scope | undefined,
  needs: "history" | "samples" | "level" | "recovery" | "prices" | CallSide | undefined,
  tally: "exact" | "estimate" | undefined,
  names: readonly string[],
];

/** Generated from the metric definitions. See test/scenario/generated.test.ts. */
// prettier-ignore
export const KNOWN_METRICS: readonly KnownMetrics[] = [
${lines.join("")}];

/** Generated from the entries of the built-in programs, for threads that do not load them. */
// prettier-ignore
export const PROGRAM_METRIC_UNITS: ReadonlyMap<string, Unit> = new Map([${units.join(", ")}]);

// prettier-ignore
export const FRACTION_METRICS: readonly string[] = [${fractions.join(", ")}];
`;
  await expect(text).toMatchFileSnapshot("../../src/scenario/metrics/known-metrics.ts");
});

test("src/scenario/scale/metric-scaling.ts is up to date", async () => {
  const lines = ["proportional", "independent"].map((kind) => {
    const names = allMetrics().flatMap(({ name, scaling }) => (scaling === kind ? JSON.stringify(name) : []));
    return `  ${kind}: [${names.join(", ")}],\n`;
  });
  const text = `import type { MetricScaling } from "../../runtime/index.ts";

/** Generated from the metric definitions, for threads that do not load them. See test/scenario/generated.test.ts. */
// prettier-ignore
export const METRICS_BY_SCALING: Readonly<Record<MetricScaling, readonly string[]>> = {
${lines.join("")}};
`;
  await expect(text).toMatchFileSnapshot("../../src/scenario/scale/metric-scaling.ts");
});
