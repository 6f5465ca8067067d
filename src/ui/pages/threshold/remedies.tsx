import type { ReactNode } from "react";
import type { Remedy, RemedyRun } from "../../../experiments/index.ts";
import { formatRecovery } from "../../../metrics/index.ts";
import { countText, momentText } from "../../shared/format/time.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { goTo } from "../../shared/navigation/address.ts";
import { rateText } from "./boundary-words.ts";
import { RemedyChart } from "./remedy-chart.tsx";
import { ALONE, type Tried } from "./try-remedies.ts";

/** Shows a small chart per mitigation, with whether the system recovers, how quickly, and at what cost. */
export function RemedyList({ tried }: { readonly tried: Tried }): ReactNode {
  const { remedies, runs } = tried;
  const { list, load } = remedies;
  const times = new Set(list.map(({ atUs }) => atUs));
  const alone = runs.get(ALONE);
  return (
    <section className="remedies">
      <h2>
        {list.length === 1 ? "A remedy" : `${wordOf(list.length)} remedies`} at {rateText(load)} requests a
        second
      </h2>
      <p className="second">
        {list.every(({ isFromStart }) => isFromStart)
          ? "Each applies from the start of the run. "
          : times.size === 1 &&
            !list.some(({ isFromStart }) => isFromStart) &&
            `Each starts at ${momentText(list[0]!.atUs)} of the same run. `}
        {times.size === 1 && `Requests are counted from ${momentText(list[0]!.atUs)}. `}
        Recovery time counts from the end of the last fault; a remedy does not restart it. Green are the
        requests of each moment that succeed; the dotted line is what is asked.
        {alone !== undefined &&
          ` Left alone, ${countText(alone.errors)} of ${countText(alone.asked)} requests end in an error, after ${countText(alone.retries)} retries.`}
      </p>
      <ol>
        {list.map((remedy) => (
          <li key={remedy.description}>
            <h3>{titleOf(remedy)}</h3>
            <Outcome {...{ tried, remedy }} run={runs.get(remedy.description)} />
          </li>
        ))}
      </ol>
    </section>
  );
}

interface OutcomeProps {
  readonly tried: Tried;
  readonly remedy: Remedy;
  readonly run: RemedyRun | undefined;
}

const VERDICTS = { recovered: "valid", "not-recovered": "invalid", inconclusive: "unknown" } as const;

function Outcome({ tried: { from, remedies, seed }, remedy, run }: OutcomeProps): ReactNode {
  if (run === undefined) return <p className="remedy-waiting">…</p>;
  const { recovery, errors, retries } = run;
  const verdict = VERDICTS[recovery?.kind ?? "inconclusive"];
  const open = (): void => void from.hashOf(remedy.set, seed).then(goTo);
  return (
    <>
      <p className={`remedy-verdict ${verdict}`}>
        <VerdictShape verdict={verdict} />
        <b>{recovery === undefined ? "No fault to recover from" : formatRecovery(recovery).title}</b>
      </p>
      <RemedyChart {...{ run, remedy }} load={remedies.load} />
      <p className="remedy-costs">
        <span>
          errors <b>{countText(errors)}</b>
        </span>
        <span>
          retries <b>{countText(retries)}</b>
        </span>
        <button type="button" className="textual" aria-label={`Open: ${titleOf(remedy)}`} onClick={open}>
          Open
        </button>
      </p>
    </>
  );
}

/** Returns the mitigation's title without its list number from the lesson. */
function titleOf({ description }: Remedy): string {
  return description.replace(/^\d+\.\s+/, "").replace(/\.$/, "");
}

const WORDS = ["Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"];

const wordOf = (count: number): string => WORDS[count - 2] ?? String(count);
