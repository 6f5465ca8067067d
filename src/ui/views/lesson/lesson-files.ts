import type { RunInfo } from "../../../session/index.ts";

/**
 * Returns a scenario and its lesson as two files in gallery format, with the scenario's `lesson` key pointing to the
 * Markdown file.
 */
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
