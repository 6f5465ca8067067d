import type { ReactNode } from "react";
import { hashValue } from "../../../base/index.ts";
import { recordAnswer } from "../../run/state/answers-store.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { Form, LinkButton, SubmitButton, TextButton } from "../../shared/components/controls.tsx";
import { Choices } from "../../views/common/question.tsx";
import { Grade } from "../../views/common/grade.tsx";
import { findCourse, type Course } from "../../views/courses/courses.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { NotFoundPage } from "../not-found/not-found-page.tsx";
import "../../views/lesson/lesson.css";
import "./quiz-page.css";

/** The zero-based index of the selected choice, by question, so that it survives navigation and a reload. */
const usePicks = createPersistedStore<Readonly<Record<string, number>>>("lightcone-quiz", {});
const useChecked = createPersistedStore<Readonly<Record<string, boolean>>>("lightcone-quiz-checked", {});

interface Props {
  readonly course: string;
  /** The class code, which is stored with the answers. */
  readonly group: string | undefined;
}

/** The end of a course: its summary and its quiz. */
export function QuizPage({ course: name, group }: Props): ReactNode {
  const course = findCourse(name);
  if (course?.quiz === undefined) return <NotFoundPage what={`There is no quiz for the course "${name}"`} />;
  return (
    <>
      <SiteHeader place="learn" />
      <main className="quiz page narrow">
        <h1>{course.title}: quiz</h1>
        {course.summary !== undefined && (
          <section className="prose">
            <h2>Summary</h2>
            <ul>
              {course.summary.map((point) => (
                <li key={point}>{point}</li>
              ))}
            </ul>
          </section>
        )}
        <Quiz key={name} course={course} group={group} />
      </main>
    </>
  );
}

function Quiz({ course, group }: Omit<Props, "course"> & { readonly course: Course }): ReactNode {
  const { title, quiz: questions = [] } = course;
  const stored = usePicks();
  // Questions can have the same text, and a teacher can reorder their choices.
  const keys = questions.map(({ question, choices }, index) => hashValue([title, index, question, choices]));
  const picks = keys.map((key) => stored[key]);
  const isChecked = useChecked((state) => state[title] === true) && !picks.includes(undefined);
  const setChecked = (value: boolean): void => useChecked.setState({ [title]: value });
  const onSubmit = (): void => {
    for (const [index, { question, choices, answer }] of questions.entries()) {
      const given = { choice: picks[index]! + 1, reason: "", group };
      recordAnswer({ lesson: `${title}: quiz`, question: { question, choices, answer }, ...given });
    }
    setChecked(true);
  };
  const score = questions.filter(({ answer }, index) => picks[index] === answer - 1).length;
  return (
    <Form className="predict" onSubmit={onSubmit}>
      {questions.map((item, index) => (
        <Choices
          key={keys[index]}
          prefix={`${index + 1}. `}
          item={item}
          choice={picks[index]}
          disabled={isChecked}
          onChoose={(choice) => usePicks.setState({ [keys[index]!]: choice })}
        >
          {isChecked && <Grade item={item} choice={picks[index]} />}
          {isChecked && <p className="second">{item.explanation}</p>}
        </Choices>
      ))}
      <p className="quiz-end actions">
        <output>{isChecked && `${score} of ${questions.length} correct`}</output>
        {!isChecked ? (
          <SubmitButton>Check answers</SubmitButton>
        ) : (
          <>
            <TextButton onClick={() => setChecked(false)}>Try again</TextButton>
            <LinkButton href="#/answers">Your answers</LinkButton>
            <a className="button primary" href="#/learn">
              Choose the next course
            </a>
          </>
        )}
      </p>
    </Form>
  );
}
