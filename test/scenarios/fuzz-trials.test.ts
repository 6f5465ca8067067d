import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { formatScenarioYaml, fuzzTargetOf } from "../../src/experiments/index.ts";
import { kindsFor } from "../../src/experiments/fuzz/draw-faults.ts";
import { drawCampaign, drawTrial } from "../../src/experiments/fuzz/draw-trial.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { formatInputError } from "../../src/base/index.ts";
import { parseScenario } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((file) =>
  file.endsWith(".yaml"),
);

it.each(files)("draws valid fuzz trials for %s", (file) => {
  const target = fuzzTargetOf(open(readFileSync(`scenarios/${file}`, "utf8")));
  const random = new FuzzRandom("1", "test");
  const kinds = kindsFor(target.replicas.length, target.replicaSets);
  const errors = [1, 2, 3].flatMap((seed) => {
    const data = drawTrial(target, drawCampaign(target, kinds, random), seed, random);
    const parsed = parseScenario(formatScenarioYaml(data), "trial.yaml");
    return parsed.ok ? [] : parsed.error.map(formatInputError);
  });
  expect(errors).toEqual([]);
});
