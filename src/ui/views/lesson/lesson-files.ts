import type { RunInfo } from "../../../session/index.ts";

/** A scenario and its lesson as the two files that a gallery has: the scenario names the lesson beside it. */
export function lessonFiles(
  { fileName, text }: Pick<RunInfo, "fileName" | "text">,
  lesson: string,
): readonly (readonly [name: string, content: string])[] {
  const lessonName = fileName.replace(/\.ya?ml$/, "") + ".md";
  const line = `lesson: ./${lessonName}`;
  const named = /^lesson:.*$/m.test(text)
    ? text.replace(/^lesson:.*$/m, () => line)
    : `${text.trimEnd()}\n${line}\n`;
  return [
    [fileName, named],
    [lessonName, lesson],
  ];
}
