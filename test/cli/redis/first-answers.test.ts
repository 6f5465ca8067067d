import { expect, it } from "vitest";
import { FirstAnswers } from "../../../src/cli/redis/first-answers.ts";
import type { Answer } from "../../../src/cli/execution/executor.ts";

const answer = (...events: number[]): Answer =>
  ({ ok: true, value: events.map((count, index) => ({ index, events: count })) }) as unknown as Answer;

it("a second answer to a task is equal when the rows that both have are", () => {
  const answers = new FirstAnswers();
  expect(answers.compare("a", answer(5, 6))).toBe("first");
  expect(answers.compare("b", answer(7))).toBe("first");
  expect(answers.compare("a", answer(5))).toBe("equal");
  expect(answers.compare("a", answer(5, 6, 7))).toBe("equal");
  expect(answers.compare("a", answer(5, 7))).toBe("different");
  expect(answers.compare("b", { ok: false, error: [] })).toBe("different");
});
