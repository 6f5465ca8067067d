import { CheckIcon } from "lucide-react";
import type { ReactNode } from "react";
import { stepOf, type Course, type CourseStep } from "../../views/courses/courses.ts";
import { useCompletedLessons } from "../../views/courses/course-storage.ts";
import "./gallery.css";
import "../../views/courses/courses.css";

interface Props {
  readonly course: Course;
  /** Called before navigating to a lesson. */
  readonly onBegin?: () => void;
}

/** Renders a course in the gallery: its numbered lessons and a link to the first unread one. */
export function CourseSection({ course, onBegin }: Props): ReactNode {
  const completed = useCompletedLessons((state) => state.names);
  const { name, title, description, steps } = course;
  const firstUnreadIndex = steps.findIndex(
    (step) => stepOf(course, step) !== undefined && !completed.includes(step.lesson),
  );
  const first = steps[Math.max(0, firstUnreadIndex)];
  const begin = first && stepOf(course, first);
  return (
    <section className="topic course" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {description !== undefined && <p>{description}</p>}
        <a className="button" href={`#/handout/${name}`}>
          Handout
        </a>
        {begin !== undefined && (
          <a className="button outline" href={begin.href} onClick={onBegin}>
            {firstUnreadIndex < 0
              ? "Read again"
              : firstUnreadIndex === 0
                ? "Begin"
                : `Continue with ${firstUnreadIndex + 1}`}
          </a>
        )}
      </header>
      <ol>
        {steps.map((step, index) => (
          <li key={step.lesson}>
            <Step
              course={course}
              step={step}
              number={index + 1}
              isRead={completed.includes(step.lesson)}
              onOpen={onBegin}
            />
          </li>
        ))}
      </ol>
    </section>
  );
}

interface StepProps {
  readonly course: Course;
  readonly step: CourseStep;
  readonly number: number;
  readonly isRead: boolean;
  readonly onOpen: (() => void) | undefined;
}

function Step({ course, step, number, isRead, onOpen }: StepProps): ReactNode {
  const mark = (
    <span className="course-number">
      {isRead ? <CheckIcon /> : number}
      {isRead && <span className="visually-hidden">Read: </span>}
    </span>
  );
  const found = stepOf(course, step);
  if (found === undefined)
    return (
      <span className="quiet">
        {mark}
        There is no lesson “{step.lesson}”
      </span>
    );
  return (
    <a href={found.href} onClick={onOpen}>
      {mark}
      {found.title}
    </a>
  );
}
