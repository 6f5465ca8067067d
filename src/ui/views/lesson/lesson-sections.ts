import { parseDuration } from "../../../base/index.ts";

/** The text of one step. */
export interface LessonSection {
  readonly headline?: string | undefined;
  /** The time at which the step shows the run. Watch plays until then. */
  readonly timeUs?: number | undefined;
  /** Markdown. May be empty. */
  readonly text: string;
}

export interface LessonSections {
  /** The text of the first-level heading, or an empty string. */
  readonly title: string;
  readonly setup: LessonSection;
  readonly watch: LessonSection;
  readonly explain: LessonSection;
  readonly try: LessonSection;
  /** The paragraph that cites the sources, in Markdown, or an empty string. */
  readonly sources: string;
}

const TITLE = /^\s*# (.*)(?:\n|$)/;
const SOURCES = /^\*Sources?:.*$/m;
const HEADING = /^## (Setup|Watch|Explain|Try)(?: \((.+?)\))?(?:: *(.*?))? *$/gim;
const TRY_IT = /^\*\*Try it\.\*\* */m;

/**
 * Splits a lesson's Markdown into steps at headings such as `## Watch`, `## Watch: Headline` and
 * `## Watch (6s): Headline`. Text before the first of them belongs to Setup. Any part of a text without such headings
 * may reveal the answer, so it follows the question, if there is one.
 */
export function splitLesson(markdown: string, hasQuestion: boolean): LessonSections {
  const text = markdown.replaceAll("\r\n", "\n");
  const frame = { title: TITLE.exec(text)?.[1] ?? "", sources: SOURCES.exec(text)?.[0] ?? "" };
  let body = text.replace(TITLE, "").replace(SOURCES, "");
  if (body.search(HEADING) < 0)
    body = `## ${hasQuestion ? "Explain" : "Setup"}\n${body.replace(TRY_IT, "## Try\n")}`;
  const headings = [...body.matchAll(HEADING)];
  const section = (name: string, lead = ""): LessonSection => {
    const own = headings.filter(([, step]) => step!.toLowerCase() === name);
    const parts = own.map((heading) =>
      body.slice(heading.index + heading[0].length, headings[headings.indexOf(heading) + 1]?.index),
    );
    const [, , time, headline] = own[0] ?? [];
    const duration = time === undefined ? undefined : parseDuration(time);
    return {
      // Parentheses that do not hold a time are shown, so that the author notices the typo.
      headline: duration?.ok === false ? `(${time}) ${headline ?? ""}`.trim() : headline,
      timeUs: duration?.ok === true ? duration.value : undefined,
      text: [lead, ...parts]
        .map((part) => part.trim())
        .join("\n\n")
        .trim(),
    };
  };
  return {
    ...frame,
    setup: section("setup", body.slice(0, headings[0]!.index)),
    watch: section("watch"),
    explain: section("explain"),
    try: section("try"),
  };
}
