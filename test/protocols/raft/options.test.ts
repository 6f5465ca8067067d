import { expect, it } from "vitest";
import { programs } from "../../../src/scenario/index.ts";

it("limits the total size of the initial logs", () => {
  const { options: schema, problems } = programs["raft"]!;
  const problemsOf = (nodes: number): string[] => {
    const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    const options = schema.parse({ initialLog: names.map(() => 100_000) });
    return problems(options, names).map(({ problem }) => problem);
  };
  expect(problemsOf(10)).toEqual([]);
  expect(problemsOf(11)).toEqual(["`initialLog` is too large: the logs have 1100000 entries in total"]);
});
