import type { ReactNode } from "react";
import { historyEntryState, useVisit } from "../../shared/navigation/url.ts";
import { coursePositionOfUrl, findNextLesson } from "./courses.ts";

/** Links to the next step if the open page is a step of one of the user's courses. */
export function NextStep(): ReactNode {
  // A course lists the URL that opened the page. The current URL changes with the page's settings.
  const { hash } = useVisit();
  const url = historyEntryState().classHash ?? hash;
  const position = coursePositionOfUrl(url);
  const next = position && findNextLesson(url, position);
  return next && <a href={next.href}>Next: {next.title}</a>;
}
