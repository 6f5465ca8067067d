import { expect, test } from "vitest";
import { parseScenario } from "../../../src/scenario/index.ts";
import { lessonFiles } from "../../../src/session/lessons/lesson-files.ts";

const text = "lightcone: 2\ntitle: Mine\ncluster: { nodes: 3, program: raft }\nrun: { until: 1s }\n";

test("saves a scenario with a reference to its lesson file, and loads both together", () => {
  const [scenario, lesson] = lessonFiles({ fileName: "mine.yaml", text }, "# Mine\n\nIt costs $& much.");
  expect(lesson).toEqual(["mine.md", "# Mine\n\nIt costs $& much."]);
  const parsed = parseScenario(scenario![1], "mine.yaml", {
    readLesson: (name) => (name === "./mine.md" ? lesson![1] : undefined),
  });
  expect(parsed.ok && parsed.value.lesson).toBe(lesson![1]);
  const again = lessonFiles({ fileName: "other.yaml", text: scenario![1] }, "");
  expect(again[0]![1].match(/^lesson: .*$/gm)).toEqual(["lesson: ./other.md"]);
});
