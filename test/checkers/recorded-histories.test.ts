import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import {
  checkLevels,
  findModel,
  validateHistoryForModel,
  withInitialValue,
  type AnyModel,
  type LevelsReport,
} from "../../src/checkers/index.ts";
import { readHistory, toOperations, type Value } from "../../src/history/index.ts";

/**
 * Regression fixtures in the formats of third-party recorders. Each was once misparsed and then given a definite
 * verdict.
 */
const folder = new URL("fixtures/recorded/", import.meta.url);

interface Expected {
  readonly model: string;
  readonly initial?: Value;
  /** Expected verdicts, by consistency model. */
  readonly [level: string]: Value | undefined;
}

const expected = JSON.parse(readFileSync(new URL("expected.json", folder), "utf8")) as Record<
  string,
  Expected
>;

function modelOf({ model, initial }: Expected): AnyModel {
  const found = findModel(model);
  if (!found.ok) throw new Error(found.error.problem);
  const started = initial === undefined ? found : withInitialValue(found.value, initial);
  if (!started.ok) throw new Error(started.error.problem);
  return started.value;
}

function check(file: string, model: AnyModel, levels: readonly string[]): LevelsReport {
  const entries = readHistory(readFileSync(new URL(file, folder)), file);
  if (!entries.ok) throw new Error(JSON.stringify(entries.error));
  const operations = toOperations(entries.value);
  expect(validateHistoryForModel(file, entries.value, operations, model)).toEqual([]);
  return checkLevels(operations, model, levels);
}

it.each(Object.entries(expected))("%s", (file, asked) => {
  const { model: _, initial: __, ...verdicts } = asked;
  const { results } = check(file, modelOf(asked), Object.keys(verdicts));
  expect(Object.fromEntries(Object.entries(results).map(([name, { verdict }]) => [name, verdict]))).toEqual(
    verdicts,
  );
});

it("reports no write cycle if read uncommitted holds", () => {
  const file = "write-cycle-in-name-only.jsonl";
  expect(check(file, modelOf(expected[file]!), ["read-uncommitted", "read-committed"]).anomalies).toEqual([
    "G1c",
  ]);
});
