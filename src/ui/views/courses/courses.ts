import { details, courses, type Course, type CourseStep } from "virtual:gallery-details";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { useView } from "../../run/state/view-store.ts";
import { savedCourses } from "./course-storage.ts";

export type { Course, CourseStep } from "virtual:gallery-details";

/** Link to the next lesson. */
export interface NextLessonLink {
  readonly title: string;
  readonly href: string;
  /** Why this lesson follows the previous one. */
  readonly because?: string | undefined;
  /** Whether the link leads to the quiz at the end of the course. */
  readonly isQuiz?: boolean;
}

/** A lesson's position in a course. */
export interface CoursePosition {
  readonly course: Course;
  /** One-based step number. */
  readonly step: number;
}

export const START_COURSE = findCourse("start-here");

/** Finds a course by name among the built-in courses and those the user has opened or created. */
export function findCourse(name: string | undefined): Course | undefined {
  return [...courses, ...savedCourses()].find((course) => course.name === name);
}

/** Returns the title and URL of a step, or undefined if the gallery has no such lesson. */
export function stepOf({ name }: Course, step: CourseStep): NextLessonLink | undefined {
  const { lesson, title = "A lesson", because } = step;
  if (lesson.startsWith("#")) return { title, href: lesson, because };
  const entry = findScenario(lesson);
  return entry && { title: entry.title ?? lesson, href: lessonHash(lesson, name), because };
}

/** Returns the link to a course's quiz, or undefined if it has none. */
export function quizOf({ name, quiz }: Course): NextLessonLink | undefined {
  const { group } = useView.getState();
  const query = group === undefined ? "" : `?${new URLSearchParams({ class: group }).toString()}`;
  return quiz && { title: "Summary and quiz", href: `#/quiz/${name}${query}`, isQuiz: true };
}

/** Returns a lesson's URL fragment. Carries over the class code and the UI sections that the teacher has hidden. */
function lessonHash(name: string, course?: string): string {
  const { hide, group } = useView.getState();
  return runHash({ name, workspace: "lesson", course, hide, class: group });
}

/**
 * Returns a lesson's position in a course, or undefined if the course does not contain it. `lesson` is a scenario name
 * or a URL.
 */
export function positionInCourse(course: Course | undefined, lesson: string): CoursePosition | undefined {
  const index = course?.steps.findIndex((step) => step.lesson === lesson) ?? -1;
  return course === undefined || index < 0 ? undefined : { course, step: index + 1 };
}

/**
 * Returns the course position of a lesson that is identified by URL because it is not in the scenario gallery. The URL
 * does not name a course, so all of the user's saved courses are searched.
 */
export function coursePositionOfUrl(url: string): CoursePosition | undefined {
  return savedCourses()
    .map((course) => positionInCourse(course, url))
    .find((position) => position !== undefined);
}

/**
 * Returns the next lesson in the user's course, or its quiz after the last lesson. Outside a course, returns the lesson
 * that the scenario names as `next`, if any.
 */
export function findNextLesson(
  lesson: string,
  position: CoursePosition | undefined,
): NextLessonLink | undefined {
  if (position !== undefined) {
    // Skip steps whose lesson is missing.
    const rest = position.course.steps.slice(position.step);
    return (
      rest.map((step) => stepOf(position.course, step)).find((step) => step !== undefined) ??
      quizOf(position.course)
    );
  }
  const next = findScenario(details[lesson]?.next ?? "");
  if (next === undefined) return undefined;
  // The course on the lesson's topic says why it comes next.
  const step = findCourse(next.name.split("/")[0])?.steps.find((one) => one.lesson === next.name);
  return { title: next.title ?? next.name, href: lessonHash(next.name), because: step?.because };
}
