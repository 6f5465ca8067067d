import { parseDuration } from "../../../base/index.ts";

/** The text of one step. */
export interface LessonSection {
  readonly headline?: string | undefined;
  /** The time at which the step shows the run. Watch plays until then. Default: the end of the run. */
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
const TRY_IT = /^\*\*Try it\.\*\* */;

/**
 * Splits a lesson's Markdown into steps at headings such as `## Watch`, `## Watch: Headline` and
 * `## Watch (6s): Headline`. Text before the first of them belongs to Setup. A lesson without such headings is split at
 * its paragraphs.
 */
export function splitLesson(markdown: string, hasQuestion: boolean): LessonSections {
  const text = markdown.replaceAll("\r\n", "\n");
  const frame = { title: TITLE.exec(text)?.[1] ?? "", sources: SOURCES.exec(text)?.[0] ?? "" };
  const body = text.replace(TITLE, "").replace(SOURCES, "");
  const headings = [...body.matchAll(HEADING)];
  if (headings.length === 0) return { ...frame, ...splitParagraphs(body, hasQuestion) };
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

/** Any paragraph of an unstructured text may reveal the answer, so none of them comes before a question. */
function splitParagraphs(body: string, hasQuestion: boolean): Omit<LessonSections, "title" | "sources"> {
  // Code blocks and lists may contain blank lines and must stay in one piece.
  const paragraphs = body.trim().match(/```[^]*?```|\S[^]*?(?=\n\n(?![\s*-]\s|\d+\. |$)|$)/g) ?? [];
  const story = paragraphs.filter((paragraph) => !TRY_IT.test(paragraph));
  const tryIt = paragraphs.filter((paragraph) => TRY_IT.test(paragraph));
  const watchFrom = hasQuestion ? 0 : 1;
  const explainFrom = Math.floor((story.length + watchFrom) / 2);
  const section = (parts: readonly string[]): LessonSection => ({
    text: parts.map((part) => part.trim()).join("\n\n"),
  });
  return {
    setup: section(story.slice(0, watchFrom)),
    watch: section(story.slice(watchFrom, explainFrom)),
    explain: section(story.slice(Math.max(watchFrom, explainFrom))),
    try: section(tryIt.map((paragraph) => paragraph.replace(TRY_IT, ""))),
  };
}
