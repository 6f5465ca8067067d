import { expect, it } from "vitest";
import { checkHistoryFile } from "../../../src/checkers/report/index.ts";

it("stops searching for the expected values of a witness at the time limit", () => {
  const history = ["w 1 1", "r 1 1", "w 1 2", "r 1 2", "r 1 1"].join("\n-----\n") + "\n";
  const expectedValues = (msPerPoll: number): number => {
    let nowMs = 0;
    const checked = checkHistoryFile(history, "stale.awdit", { timeUs: 1000 }, () => (nowMs += msPerPoll));
    if (!checked.ok) throw new Error(JSON.stringify(checked.error));
    expect(checked.value.verdict).toBe("invalid");
    const operations = Object.values(checked.value.levels).flatMap(
      ({ witness }) => witness?.operations ?? [],
    );
    return operations.filter(({ expected }) => expected !== undefined).length;
  };
  expect(expectedValues(0)).toBeGreaterThan(0);
  expect(expectedValues(10)).toBe(0);
});
