import { useEffect, type ReactNode } from "react";
import { coursePositionOfUrl, findCourse, findNextLesson, positionInCourse } from "../courses/courses.ts";
import { markLessonCompleted } from "../courses/course-storage.ts";
import { visitNow } from "../../shared/navigation/url.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { Markdown } from "./markdown.tsx";
import type { ParamInfo } from "../../../session/index.ts";
import { runWithSettings, VariantClaims } from "../inspector/variant-claims.tsx";
import "../courses/courses.css";
import "../inspector/inspector.css";

/** Shows the lesson text, followed by suggested experiments and a link to the next lesson. */
export function LessonBody({ text }: { readonly text: string }): ReactNode {
  const { entry } = currentRunOrigin();
  const params = useRun((state) => state.info?.params) ?? [];
  return (
    <>
      <Markdown text={text} codeToTry={(code) => renderValueButton(params, code)} />
      <ThingsToTry />
      <NextLesson lesson={entry?.name ?? visitNow().hash} />
      {entry !== undefined && (
        <a className="textual second" href={`#/handout/${entry.name}`}>
          Handout
        </a>
      )}
    </>
  );
}

/** Links to the next lesson. `lesson` is a scenario name or the URL of an external lesson. */
function NextLesson({ lesson }: { readonly lesson: string }): ReactNode {
  const course = findCourse(useView((state) => state.course));
  const coursePosition = positionInCourse(course, lesson) ?? coursePositionOfUrl(lesson);
  const next = findNextLesson(lesson, coursePosition);
  const untilUs = useRun((state) => state.info?.untilUs ?? Infinity);
  const isPlayedToEnd = usePlayhead((state) => state.seenUs >= untilUs);
  useEffect(() => {
    if (isPlayedToEnd) markLessonCompleted(lesson);
  }, [isPlayedToEnd, lesson]);
  if (next === undefined && coursePosition === undefined) return null;
  return (
    <p className="lesson-next">
      {coursePosition !== undefined && (
        <a className="course-position" href="#/courses">
          {coursePosition.course.title}, {coursePosition.step} of {coursePosition.course.steps.length}
        </a>
      )}
      {next === undefined ? (
        <span className="because">That was the last lesson of this course.</span>
      ) : (
        <>
          {next.because !== undefined && <span className="because">{next.because}</span>}
          <span>Next lesson</span>
          <a href={next.href} onClick={() => markLessonCompleted(lesson)}>
            {next.title}
          </a>
        </>
      )}
    </p>
  );
}

/**
 * Renders a value in the lesson text as a button that runs the scenario with it. Returns undefined unless exactly one
 * parameter offers that value.
 */
export function renderValueButton(params: readonly ParamInfo[], value: string): ReactNode {
  const [param, ...others] = params.filter(({ choices }) => choices?.includes(value) === true);
  if (param === undefined || others.length > 0) return undefined;
  return (
    <button
      type="button"
      className="value-to-try"
      title={`Try it: ${param.label ?? param.name} is ${value}`}
      aria-pressed={param.value === value}
      onClick={() => void runWithSettings([[param.name, value]])}
    >
      <code>{value}</code>
    </button>
  );
}

/**
 * Lists the lesson's claims about what happens with settings that differ from the current run's. The list appears below
 * the lesson text.
 */
function ThingsToTry(): ReactNode {
  const hasVariantClaims = useRun((state) => (state.info?.claimsElsewhere.length ?? 0) > 0);
  if (!hasVariantClaims) return null;
  return (
    <ul className="verdicts claims things-to-try" aria-label="Things to try">
      <VariantClaims />
    </ul>
  );
}
