import { useEffect, type ReactNode } from "react";
import { defaultSelection } from "../../run/link/run-origin.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { endOpening } from "./begin-run.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { loadLesson } from "./on-demand.tsx";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import "./opening.css";

/**
 * Shows the start of a lesson above the topology view, while the rest of the UI is hidden. An introductory sentence
 * comes first. It is then replaced by a multiple-choice question that asks the user to predict the outcome.
 */
export function Opening(): ReactNode {
  const line = useLesson((state) => state.intro);
  const predict = useLesson((state) => state.predict);
  const isQuestionPending = usePlayhead(({ timeUs, gateUs, event }) => timeUs === gateUs && event >= 0);
  useEffect(loadLesson, []);
  if (line === undefined || predict === undefined) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <section className="opening" aria-label="What this is" tabIndex={-1}>
      {/* If the user prefers reduced motion, playback skips straight to the lesson's question. Show the introductory sentence along with it, or the user would never see that sentence. */}
      {isQuestionPending && prefersReducedMotion() && <p className="opening-line">{line}</p>}
      <h2>{isQuestionPending ? predict.question : line}</h2>
      {isQuestionPending && (
        <p className="opening-choices">
          {predict.choices.map((text, index) => (
            <button
              key={uniqueKey(text)}
              type="button"
              className="outline"
              onClick={() => endOpening(index, defaultSelection())}
            >
              {text}
            </button>
          ))}
        </p>
      )}
      <button
        type="button"
        className="textual opening-skip"
        onClick={() => endOpening("skipped", defaultSelection())}
      >
        Skip
      </button>
    </section>
  );
}
