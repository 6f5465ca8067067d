import { useState, type FormEvent, type ReactNode } from "react";
import { recordAnswer, setAnswers } from "../../run/state/answers-store.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { orderChoices } from "../../views/common/choice-order.ts";
import { findCourse, type Course } from "../../views/courses/courses.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { NotFoundPage } from "../not-found/not-found-page.tsx";
import "../../views/lesson/lesson.css";
import "./quiz-page.css";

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
        <Quiz title={course.title} questions={course.quiz} group={group} />
      </main>
    </>
  );
}

interface QuizProps {
  readonly title: string;
  readonly questions: NonNullable<Course["quiz"]>;
  readonly group: string | undefined;
}

function Quiz({ title, questions, group }: QuizProps): ReactNode {
  const [given, setGiven] = useState<readonly number[]>();
  const onSubmit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const picked = questions.map((_, number) => Number(form.get(String(number))));
    if (group !== undefined) setAnswers({ group });
    for (const [number, { question, choices, answer }] of questions.entries())
      recordAnswer({
        lesson: `${title}: quiz`,
        question: { question, choices, answer },
        choice: picked[number]!,
        reason: "",
      });
    setGiven(picked);
  };
  const score = questions.filter(({ answer }, number) => given?.[number] === answer).length;
  return (
    <form className="predict" onSubmit={onSubmit}>
      {questions.map((item, number) => (
        <fieldset key={item.question} disabled={given !== undefined}>
          <legend>
            {number + 1}. {item.question}
          </legend>
          {orderChoices(item).map(({ index, text }) => (
            <label key={index} className="choice">
              <input type="radio" name={String(number)} value={index + 1} required />
              <span>{text}</span>
            </label>
          ))}
          {given !== undefined && (
            <div className="quiz-result">
              {given[number] === item.answer ? (
                <VerdictMark verdict="valid" label="Correct" />
              ) : (
                <VerdictMark
                  verdict="invalid"
                  label={`Incorrect. Answer: ${item.choices[item.answer - 1]}`}
                />
              )}
              <p className="second">{item.explanation}</p>
            </div>
          )}
        </fieldset>
      ))}
      <p className="quiz-end actions">
        <output>{given !== undefined && `${score} of ${questions.length} correct`}</output>
        {given === undefined ? (
          <button type="submit" className="primary">
            Check answers
          </button>
        ) : (
          <>
            <a className="button outline" href="#/answers">
              Your answers
            </a>
            <a className="button primary" href="#/learn">
              Choose the next course
            </a>
          </>
        )}
      </p>
    </form>
  );
}
