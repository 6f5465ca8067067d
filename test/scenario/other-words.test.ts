import { expect, it } from "vitest";
import { documentJsonSchema } from "../../src/scenario/json-schema.ts";
import { metricNames } from "../../src/scenario/metrics/metric-names.ts";
import { OTHER_WORDS } from "../../src/scenario/other-words.ts";

it("leads from every word of another tool to a key, value or metric that the format has", () => {
  const format = JSON.stringify(documentJsonSchema());
  const names = Object.values(OTHER_WORDS).flatMap((candidates) =>
    candidates.flatMap((candidate) => (metricNames.includes(candidate) ? [] : candidate.split("."))),
  );
  expect(names.filter((name) => !format.includes(`"${name}"`))).toEqual([]);
});
