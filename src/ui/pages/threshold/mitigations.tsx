import type { ReactNode } from "react";
import type { Mitigation, MitigationRun } from "../../../experiments/index.ts";
import { formatRecovery } from "../../../metrics/index.ts";
import { formatInteger, formatTimestamp } from "../../shared/format/time.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { goTo } from "../../shared/navigation/url.ts";
import { formatRequestRate } from "./threshold-labels.ts";
import { MitigationChart } from "./mitigation-chart.tsx";
import { NO_MITIGATION, type MitigationResults } from "./run-mitigations.ts";

/** Shows a small chart per mitigation, with whether the system recovers, how quickly, and at what cost. */
export function MitigationList({ results }: { readonly results: MitigationResults }): ReactNode {
  const { mitigations, runs } = results;
  const { list, load } = mitigations;
  const times = new Set(list.map(({ atUs }) => atUs));
  const baseline = runs.get(NO_MITIGATION);
  return (
    <section className="mitigations">
      <h2>
        {list.length === 1 ? "One mitigation" : `${spellNumber(list.length)} mitigations`} at{" "}
        {formatRequestRate(load)} requests per second
      </h2>
      <p className="second">
        {list.every(({ isFromStart }) => isFromStart)
          ? "Each applies from the start of the run. "
          : times.size === 1 &&
            !list.some(({ isFromStart }) => isFromStart) &&
            `Each starts at ${formatTimestamp(list[0]!.atUs)} of the same run. `}
        {times.size === 1 && `Requests are counted from ${formatTimestamp(list[0]!.atUs)}. `}
        Recovery time counts from the end of the last fault; a mitigation does not restart it. Green shows
        goodput; the dotted line shows the request rate.
        {baseline !== undefined &&
          ` Without mitigation, ${formatInteger(baseline.errors)} of ${formatInteger(baseline.operations)} requests end in an error, after ${formatInteger(baseline.retries)} retries.`}
      </p>
      <ol>
        {list.map((mitigation) => (
          <li key={mitigation.description}>
            <h3>{titleOf(mitigation)}</h3>
            <Outcome {...{ results, mitigation }} run={runs.get(mitigation.description)} />
          </li>
        ))}
      </ol>
    </section>
  );
}

interface OutcomeProps {
  readonly results: MitigationResults;
  readonly mitigation: Mitigation;
  readonly run: MitigationRun | undefined;
}

const VERDICTS = { recovered: "valid", "not-recovered": "invalid", inconclusive: "unknown" } as const;

function Outcome({ results: { from, mitigations, seed }, mitigation, run }: OutcomeProps): ReactNode {
  if (run === undefined) return <p className="mitigation-waiting">…</p>;
  const { recovery, errors, retries } = run;
  const verdict = VERDICTS[recovery?.kind ?? "inconclusive"];
  const open = (): void => void from.hashOf(mitigation.set, seed).then(goTo);
  return (
    <>
      <p className={`mitigation-verdict ${verdict}`}>
        <VerdictShape verdict={verdict} />
        <b>{recovery === undefined ? "No fault to recover from" : formatRecovery(recovery).title}</b>
      </p>
      <MitigationChart {...{ run, mitigation }} load={mitigations.load} />
      <p className="mitigation-costs">
        <span>
          errors <b>{formatInteger(errors)}</b>
        </span>
        <span>
          retries <b>{formatInteger(retries)}</b>
        </span>
        <button type="button" className="textual" aria-label={`Open: ${titleOf(mitigation)}`} onClick={open}>
          Open
        </button>
      </p>
    </>
  );
}

/** Returns the mitigation's title without its list number from the lesson. */
function titleOf({ description }: Mitigation): string {
  return description.replace(/^\d+\.\s+/, "").replace(/\.$/, "");
}

const NUMBER_NAMES = ["Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"];

const spellNumber = (count: number): string => NUMBER_NAMES[count - 2] ?? String(count);
