import type { ReactNode } from "react";
import { shellWord } from "../../../../base/index.ts";
import {
  COUNTING_NOTE,
  formatCheapest,
  formatCostNote,
  formatHeld,
  readCondition,
  type TriedSetting,
  type Variations,
} from "../../../../experiments/index.ts";
import { countText } from "../../../shared/format/time.ts";
import { CopyButton } from "../../../shared/components/copy-button.tsx";
import { VerdictMark } from "../../../shared/components/verdict-mark.tsx";
import { goTo } from "../../../shared/navigation/address.ts";
import { setText } from "../measure-words.ts";
import type { SweepAddress } from "../../../views/experiments/sweep-address.ts";
import { sweepCommand } from "../sweep-command.ts";
import type { SweptDocument } from "../use-document.ts";
import { useWork } from "../use-work.ts";
import { Warnings } from "../warnings.tsx";
import { WorkProgress } from "../work-progress.tsx";
import { findCheapest, MOST_OF_ONE, NOTHING_TRIED, type Cheapest } from "./find-cheapest.ts";

interface Props {
  readonly document: SweptDocument;
  readonly address: SweepAddress;
  readonly vary: Variations;
  /** Returns to the form. */
  readonly onChange: () => void;
}

/** Finds and shows the lowest-cost combination that meets a constraint in at least 95% of runs. */
export function CheapestView({ document, address, vary, onChange }: Props): ReactNode {
  const { keep = "", cost = "" } = address;
  const { source } = document.from;
  const work = useWork(NOTHING_TRIED, (crew, tell) => findCheapest(crew, source, { vary, keep, cost }, tell));
  const { result } = work.found;
  const asked = [
    `--constraint ${shellWord(keep)}`,
    `--minimize ${shellWord(cost)}`,
    `--max-runs ${MOST_OF_ONE}`,
  ];
  const sweep = sweepCommand(source, { vary: address.vary }, document.params);
  const command = [sweep.replace("lightcone sweep", "lightcone optimize"), ...asked].join(" ");
  return (
    <>
      <aside aria-label="What was run">
        <h2>{document.title}</h2>
        <h3>To be kept in 95% of the runs</h3>
        <p>{keep}</p>
        <h3>At the lowest</h3>
        <p>{cost}</p>
        <WorkProgress work={work} />
        <p className="sweep-actions">
          <button type="button" className="outline" onClick={onChange}>
            Change
          </button>
        </p>
        <h3>Same result from a terminal</h3>
        <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
        <CopyButton text={command} what="command" />
      </aside>
      <main>
        <Warnings warnings={work.found.warnings} />
        {result === undefined ? (
          <p className="sweep-empty">
            All combinations are tried with the same few seeds. Those that surely fail drop out, and the
            cheaper half of the others is tried again.
          </p>
        ) : (
          <>
            <p className="sweep-answer">{formatCheapest(result, setText)}</p>
            {result.best?.evidence !== undefined && <p>In one example run, {result.best.evidence}.</p>}
            <Tried {...{ document }} found={work.found} />
            {readCondition(keep).kind === "expression" && <p>{COUNTING_NOTE}</p>}
          </>
        )}
      </main>
    </>
  );
}

function costText(cost: number): string {
  if (Number.isNaN(cost)) return "–";
  if (cost === Infinity) return "unbounded";
  return Math.abs(cost) >= 1_000 ? countText(cost) : String(Number(cost.toPrecision(4)));
}

/** Maximum number of table rows, centered on the best combination. */
const MOST_ROWS = 12;
const VERDICTS = { holds: "valid", fails: "invalid", open: "unknown", undecided: "unknown" } as const;
const WORDS = { holds: "kept", fails: "not kept", open: "not sure", undecided: "undecided" } as const;

function Tried({ document, found }: Pick<Props, "document"> & { readonly found: Cheapest }): ReactNode {
  const { result, failed } = found;
  const tried = (result?.tried ?? []).filter(({ runs }) => runs > 0);
  const best = tried.findIndex(({ set }) => set === result?.best?.set);
  const from = Math.max(0, Math.min(best - MOST_ROWS / 2, tried.length - MOST_ROWS));
  const open = ({ set }: TriedSetting): void =>
    void document.from.hashOf(set, failed.get(JSON.stringify(set)) ?? "1").then(goTo);
  return (
    <div className="sweep-runs sweep-runs-frame">
      <table aria-label="Combinations, the cheapest first">
        <thead>
          <tr>
            <th scope="col">combination</th>
            <th scope="col" className="number">
              cost
            </th>
            <th scope="col">objective</th>
            <th scope="col" className="number wide-only">
              runs that kept it
            </th>
            <th scope="col">
              <span className="visually-hidden">a run</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {tried.slice(from, from + MOST_ROWS).map((one) => (
            <tr key={setText(one.set)} className={one.set === result?.best?.set ? "best" : ""}>
              <th scope="row">{setText(one.set)}</th>
              <td className="number">
                {costText(one.cost)}
                {formatCostNote(one) !== "" && (
                  <div>
                    <small>{formatCostNote(one)}</small>
                  </div>
                )}
              </td>
              <td>
                <VerdictMark verdict={VERDICTS[one.verdict]} word={WORDS[one.verdict]} />
              </td>
              <td className="number wide-only">{formatHeld(one)}</td>
              <td>
                <button type="button" className="textual" onClick={() => open(one)}>
                  {failed.has(JSON.stringify(one.set)) ? "Open one that failed" : "Open one"}
                  <span className="visually-hidden">, with {setText(one.set)}</span>
                </button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
