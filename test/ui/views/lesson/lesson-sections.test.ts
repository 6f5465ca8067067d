import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { splitLesson } from "../../../../src/ui/views/lesson/lesson-sections.ts";

const texts = (markdown: string, hasQuestion: boolean): string[] => {
  const { setup, watch, explain, try: tryIt } = splitLesson(markdown, hasQuestion);
  return [setup, watch, explain, tryIt].map(({ text }) => text);
};

test("splits at the step headings and reads their times and headlines", () => {
  const text =
    "# T\r\n\r\nLead\n\n## Setup\n\nA\n\n## Watch (1.5s): Look: here\n\nB\n\n## Notes\n\nC\n\n## try\nD\n\n*Source: S.*\n";
  expect(texts(text, true)).toEqual(["Lead\n\nA", "B\n\n## Notes\n\nC", "", "D"]);
  expect(splitLesson(text, true)).toMatchObject({
    title: "T",
    sources: "*Source: S.*",
    watch: { timeUs: 1_500_000, headline: "Look: here" },
  });
  expect(splitLesson("## Watch (soon): Look", true).watch.headline).toBe("(soon) Look");
});

test("shows no paragraph of an unstructured text before its question", () => {
  const text = "# T\n\nA\n\nB\n\nC\n\nD\n\n**Try it.** E\n";
  expect(texts(text, true)).toEqual(["", "", "A\n\nB\n\nC\n\nD", "E"]);
  expect(texts(text, false)).toEqual(["A\n\nB\n\nC\n\nD", "", "", "E"]);
  expect(texts("A", true)).toEqual(["", "", "A", ""]);
  expect(texts("A", false)).toEqual(["A", "", "", ""]);
  expect(texts("", false)).toEqual(["", "", "", ""]);
});

test("loses no word of any gallery lesson", () => {
  const words = (text: string): string[] =>
    text
      .split(/\s+/)
      .filter((word) => word !== "")
      .toSorted();
  const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".md"),
  );
  for (const file of files) {
    const text = readFileSync(`scenarios/${file}`, "utf8");
    const shown = [...texts(text, true), splitLesson(text, true).sources].join(" ");
    expect(words(shown), file).toEqual(
      words(text.replaceAll(/^(# |## (Setup|Watch|Explain|Try)\b).*|^\*\*Try it\.\*\*/gm, "")),
    );
  }
});
