import type { ReactNode } from "react";
import { rangeValue } from "../../../experiments/index.ts";
import { countText } from "../../shared/format/time.ts";
import { PageHead } from "../../views/header/page-head.tsx";
import { goTo } from "../../shared/navigation/address.ts";
import {
  boundaryHash,
  readBoundaryAddress,
  type BoundaryAddress,
} from "../../views/experiments/boundary-address.ts";
import { BoundaryFacts } from "./boundary-facts.tsx";
import { answerOf, formatCapacity } from "./boundary-words.ts";
import { RemedyList } from "./remedies.tsx";
import { RunList } from "./run-list.tsx";
import { RunsPicture } from "./runs-picture.tsx";
import type { TriedRun } from "./search-boundary.ts";
import { useBoundary } from "./use-boundary.ts";
import "./boundary.css";

/**
 * Finds the highest load at which a system recovers from a fault on its own. Runs execute in the browser and
 * concentrate near the threshold.
 */
export function BoundaryPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const address = readBoundaryAddress(of, query);
  const boundary = useBoundary(address);
  const { from, question, error } = boundary;
  const openDocument = (): void => void from?.hashOf([]).then(goTo);
  const isRefused = question === undefined && error !== undefined;
  return (
    <>
      <PageHead title="Up to which load does it come back by itself?" />
      <div className="boundary-page">
        {!isRefused && (
          <aside className="boundary-facts" aria-label="What was run">
            {question !== undefined && (
              <h2>
                <button type="button" className="textual" onClick={openDocument}>
                  {question.title}
                </button>
              </h2>
            )}
            <BoundaryFacts boundary={boundary} />
          </aside>
        )}
        <main>
          {isRefused ? (
            <>
              <p className="boundary-answer">There is no breaking point to look for.</p>
              <p className="boundary-more" role="alert">
                {error}
              </p>
              {from !== undefined && (
                <button type="button" className="outline" onClick={openDocument}>
                  Open the run
                </button>
              )}
            </>
          ) : (
            <Found {...{ address, boundary }} />
          )}
        </main>
      </div>
    </>
  );
}

interface FoundProps {
  readonly address: BoundaryAddress;
  readonly boundary: ReturnType<typeof useBoundary>;
}

function Found({ address, boundary }: FoundProps): ReactNode {
  const { from, question, soFar } = boundary;
  if (from === undefined || question === undefined || soFar === undefined)
    return <p className="boundary-answer">Up to which load?</p>;
  const { says, more, caveat, next } = answerOf(question, soFar.result, soFar.isSettled);
  // A longer duration does not help runs that exceed their budget.
  const isOverBudget = soFar.result?.kind === "undecided" && soFar.runs.some((run) => run.hasStoppedEarly);
  const [parameter, range] = question.vary;
  const open = ({ at, seed, extendedTo }: TriedRun): void =>
    void from
      .hashOf(
        [
          [parameter, rangeValue(range, at)],
          ...(extendedTo === undefined ? [] : [["run.until", extendedTo] as const]),
        ],
        seed,
      )
      .then(goTo);
  return (
    <>
      <p className="boundary-answer">{says}</p>
      <p className="boundary-more">
        {more}
        {isOverBudget && " Some runs stopped early; raise run.limits."}
        {next !== undefined && !isOverBudget && boundary.phase === "done" && (
          <>
            {" "}
            <a
              href={boundaryHash({
                ...address,
                ...next.change,
                set: [...(address.set ?? []), ...(next.change.set ?? [])],
              })}
            >
              {next.words}
            </a>
          </>
        )}
      </p>
      <p className="boundary-caveats second">
        {caveat} {soFar.capacity !== undefined && formatCapacity(soFar.capacity)}
      </p>
      {soFar.warnings?.map((warning) => (
        <p key={warning} className="boundary-caveats">
          <b>Warning:</b> {warning}
        </p>
      ))}
      <Progress boundary={boundary} />
      <RunsPicture {...{ question, soFar }} onOpen={open} />
      <RunList runs={soFar.runs} onOpen={open} />
      {boundary.tried !== undefined && <RemedyList tried={boundary.tried} />}
    </>
  );
}

function Progress({ boundary }: Pick<FoundProps, "boundary">): ReactNode {
  const { phase, soFar, tried, error, cancel, goOn } = boundary;
  const runs = soFar?.runs.length ?? 0;
  const expected = Math.max(runs, soFar?.expected ?? 0);
  if (phase === "done") return null;
  if (phase === "running")
    return (
      <p className="boundary-progress">
        {soFar?.isSettled === true ? (
          <>
            <progress aria-label="Further runs" />
            {tried === undefined ? "Which load is too much without any fault?" : "What would help?"}
          </>
        ) : (
          <>
            <progress max={expected} value={runs} aria-label="Runs computed" />
            {countText(runs)}
            {soFar?.result !== undefined && ` of about ${countText(expected)}`} runs
          </>
        )}
        <button type="button" className="textual" onClick={cancel}>
          Cancel
        </button>
      </p>
    );
  return (
    <p className="boundary-progress" role={phase === "failed" ? "alert" : undefined}>
      {phase === "failed"
        ? `The computation broke off: ${error}.`
        : `Cancelled after ${countText(runs)} runs.`}
      <button type="button" className="textual" onClick={goOn}>
        Go on
      </button>
    </p>
  );
}
