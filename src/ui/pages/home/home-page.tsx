import { BookOpenIcon, ChartSplineIcon, NetworkIcon, PresentationIcon } from "lucide-react";
import type { ReactNode } from "react";
import { askedAtUs, commitPrediction, useLesson } from "../../run/state/lesson-store.ts";
import { play, seek } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import type { Prediction } from "../../shared/catalog/scenarios.ts";
import { keepUnits } from "../../shared/format/time.ts";
import { runHash, type RunRoute } from "../../shared/navigation/route.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { Button } from "../../shared/components/controls.tsx";
import { orderChoices } from "../../views/common/choice-order.ts";
import { Grade } from "../../views/common/grade.tsx";
import { saveLessonAnswer } from "../../views/common/save-answer.ts";
import { useLastLesson } from "../../views/courses/course-storage.ts";
import { useFaultMenu } from "../../views/inject/fault-menu-store.ts";
import { FaultMenu } from "../../views/inject/on-demand.ts";
import { setRequestedSpeed } from "../../views/lesson/begin-run.ts";
import { useQuestionLimit } from "../../views/lesson/use-question-limit.ts";
import { BasicPlaybackBar } from "../../views/playback/basic-playback-bar.tsx";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { TopologyView } from "../../views/topology/topology-view.tsx";
import { useOpenRoute } from "../open-run/open-route.ts";
import "../../views/site/site-page.css";
import "./home-page.css";

const EngineStopped = onDemand(async () => (await import("../run/engine-stopped.tsx")).EngineStopped);

const ENTRANCES = [
  ["Learn", BookOpenIcon, "Concepts and courses, from CAP to circuit breakers."],
  ["Build", NetworkIcon, "Model your architecture or configure a cluster."],
  ["Analyze", ChartSplineIcon, "Sweep parameters, fuzz, check a history."],
  ["Teach", PresentationIcon, "Present lessons, share links, create exams."],
] as const;

const FIRST_LESSON = runHash({
  name: "replication/what-is-a-replica",
  workspace: "lesson",
  course: "start-here",
});

/** Playback speed after the answer, in virtual seconds per second. */
const OUTCOME_SPEED = 0.5;

interface Props {
  readonly route: Extract<RunRoute, { page: "run" }>;
  readonly visit: number;
}

/** The home page: one sentence, a running cluster with a question, and the entrances to the site. */
export function HomePage({ route, visit }: Props): ReactNode {
  useOpenRoute(route, visit);
  useQuestionLimit();
  const predict = useLesson((state) => state.predict);
  const hasStopped = useRun((state) => state.phase === "bug");
  const hasMenu = useFaultMenu((state) => state.target !== undefined || state.form !== undefined);
  const last = useLastLesson();
  return (
    <>
      <SiteHeader />
      <main className="home">
        <h1>Simulate a distributed system, break it, and see why it failed.</h1>
        <div className="home-cluster stack">
          {hasStopped ? <EngineStopped /> : <TopologyView figure />}
          <BasicPlaybackBar compact />
          <p className="quiet">Drag to rewind. Click a node to crash it.</p>
          {hasMenu && <FaultMenu />}{" "}
        </div>
        <section className="home-question" aria-label="Question">
          {predict !== undefined && <Question predict={predict} lesson={route.name} />}
          <a className="site-link" href={last.href === "" ? FIRST_LESSON : last.href}>
            {last.href === "" ? "New to this? Start with the basics" : `Continue: ${last.title}`}
          </a>
        </section>
        <nav className="home-entrances" aria-label="Entrances">
          {ENTRANCES.map(([title, Icon, text]) => (
            <a key={title} href={`#/${title.toLowerCase()}`}>
              <h2 className="row">
                <Icon aria-hidden="true" />
                {title}
              </h2>
              <p>{text}</p>
            </a>
          ))}
        </nav>
      </main>
    </>
  );
}

function Question({ predict, lesson }: { readonly predict: Prediction; readonly lesson: string }): ReactNode {
  const answer = useLesson((state) => state.answer);
  const isReady = useLesson((state) => !state.isOpening);
  // The last clause is the question itself.
  const clause = predict.question.lastIndexOf(", ") + 1;
  const isChanged = useRun((state) => state.info?.questionWrittenFor !== undefined);
  return (
    <>
      <p className="home-read">
        {keepUnits(predict.question.slice(0, clause))}
        <b>{keepUnits(predict.question.slice(clause))}</b>
      </p>
      <div className="home-choices" aria-live="polite">
        {answer === undefined ? (
          orderChoices(predict).map(({ index, text }) => (
            <Button
              key={index}
              className="choice"
              disabled={!isReady}
              onClick={() => showOutcome(predict, index)}
            >
              {text}
            </Button>
          ))
        ) : (
          <>
            <Grade item={predict} choice={answer} />
            <p className="second">
              {predict.explanation} {isChanged && "Your faults may change this outcome."}
            </p>
            <a
              className="button primary"
              href={runHash({ name: lesson, workspace: "lesson", step: "watch" })}
            >
              Open the lesson
            </a>
          </>
        )}
      </div>
    </>
  );
}

function showOutcome(predict: Prediction, choice: number): void {
  commitPrediction(choice, "");
  void saveLessonAnswer(choice, "");
  if (prefersReducedMotion()) return seek(Infinity);
  seek(askedAtUs(predict));
  setRequestedSpeed(OUTCOME_SPEED);
  play();
}
