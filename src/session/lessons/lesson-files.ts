import type { RunInfo } from "../api.ts";

/**
 * Returns a scenario and its lesson as two files in gallery format, with the scenario's `lesson` key pointing to the
 * Markdown file.
 */
export function lessonFiles(
  { fileName, text }: Pick<RunInfo, "fileName" | "text">,
  lesson: string,
): readonly (readonly [name: string, content: string])[] {
  const lessonName = fileName.replace(/\.ya?ml$/, "") + ".md";
  return [
    [fileName, withKey(text, "lesson", `./${lessonName}`)],
    [lessonName, lesson],
  ];
}

/** Sets a top-level key of a scenario's text to a one-line value. */
export function withKey(text: string, key: string, value: string): string {
  const [pattern, line] = [new RegExp(`^${key}:.*$`, "m"), `${key}: ${value}`];
  return pattern.test(text) ? text.replace(pattern, () => line) : `${text.trimEnd()}\n${line}\n`;
}
