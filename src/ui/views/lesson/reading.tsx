import { useEffect, type ReactNode } from "react";
import { findPath, following, placeIn, placeOfAddress } from "../courses/paths.ts";
import { markRead } from "../courses/progress.ts";
import { visitNow } from "../../shared/navigation/address.ts";
import { openingNow } from "../../run/link/opened.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { TermPanel } from "../glossary/term-word.tsx";
import { Markdown } from "./markdown.tsx";
import { ThingsToTry, valueToTry } from "./things-to-try.tsx";
import "../courses/paths.css";

/** Shows the lesson text, followed by suggested experiments and a link to the next lesson. */
export function Reading({ text }: { readonly text: string }): ReactNode {
  const { entry } = openingNow();
  const params = useRun((state) => state.info?.params) ?? [];
  return (
    <>
      <Markdown text={text} codeToTry={(code) => valueToTry(params, code)} />
      <TermPanel />
      <ThingsToTry />
      <Next lesson={entry?.name ?? visitNow().hash} />
      {entry !== undefined && (
        <a className="textual second" href={`#/handout/${entry.name}`}>
          Hand-out
        </a>
      )}
    </>
  );
}

/** Links to the next lesson. `lesson` is a scenario name or the URL of an external lesson. */
function Next({ lesson }: { readonly lesson: string }): ReactNode {
  const path = findPath(useView((state) => state.path));
  const place = placeIn(path, lesson) ?? placeOfAddress(lesson);
  const next = following(lesson, place);
  const untilUs = useRun((state) => state.info?.untilUs ?? Infinity);
  const isSeen = usePlayhead((state) => state.seenUs >= untilUs);
  useEffect(() => {
    if (isSeen) markRead(lesson);
  }, [isSeen, lesson]);
  if (next === undefined && place === undefined) return null;
  return (
    <p className="lesson-next">
      {place !== undefined && (
        <a className="path-place" href="#/gallery">
          {place.path.title}, {place.step} of {place.path.steps.length}
        </a>
      )}
      {next === undefined ? (
        <span className="because">That was the last lesson of this path.</span>
      ) : (
        <>
          {next.because !== undefined && <span className="because">{next.because}</span>}
          <span>Next lesson</span>
          <a href={next.href} onClick={() => markRead(lesson)}>
            {next.title}
          </a>
        </>
      )}
    </p>
  );
}
