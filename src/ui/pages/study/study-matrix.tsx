import { useEffect, useRef, useState, type ReactNode } from "react";
import { checksOf, type StudyPlan, type StudyResult } from "../../../experiments/index.ts";
import {
  describeScenario,
  formatObservation,
  formatOutcome,
  formatStatus,
  formatVersusBest,
  runOf,
  type Finding,
} from "../../../reports/index.ts";
import { Button, TextButton } from "../../shared/components/controls.tsx";
import { DataTable } from "../../shared/components/data-table.tsx";
import { VerdictMark, VerdictShape } from "../../shared/components/verdict-mark.tsx";

/** Opens a run of the study, with a notice that describes it. */
export type OpenRun = (run: Finding["run"], description: string) => void;

interface CellProps {
  readonly result: StudyResult;
  readonly candidate: number;
  readonly scenario: number;
}

const STATUS_MARKS = { met: "valid", missed: "invalid", borderline: "unknown", unknown: "unknown" } as const;
const VERDICT_LABELS = { valid: "Meets all", invalid: "Misses some", unknown: "Undecided" } as const;
/** The number of runs that a cell lists, worst first. */
const MAX_LISTED_RUNS = 100;

type Cell = Omit<CellProps, "result">;

/** The cell from which the user has opened a run. It is selected and focused again when they return. */
const leftFrom = new WeakMap<StudyPlan, Cell>();

/** Shows every candidate in every quality scenario, and the runs of the selected cell below its row. */
export function StudyMatrix({
  result,
  open,
}: {
  readonly result: StudyResult;
  readonly open: OpenRun;
}): ReactNode {
  const { plan, candidates, columns } = result;
  const [selected, setSelected] = useState(leftFrom.get(plan));
  const table = useRef<HTMLTableElement>(null);
  useEffect(() => {
    if (!leftFrom.delete(plan)) return;
    const button = table.current!.querySelector<HTMLElement>('[aria-expanded="true"]');
    button?.focus();
    button?.scrollIntoView({ block: "center" });
  }, [plan]);
  const openFromCell: OpenRun = (run, description) => {
    leftFrom.set(plan, selected!);
    open(run, description);
  };
  const hasRequirements = columns.some(({ isRequired }) => isRequired);
  return (
    <section className="study-scroll" aria-label="Results">
      <table ref={table} className="study-matrix">
        <thead>
          <tr>
            <th scope="col">Candidate</th>
            {plan.scenarios.map((scenario) => (
              <th key={scenario.name} scope="col" title={describeScenario(scenario)}>
                {scenario.name}
                {scenario.description !== undefined && <span className="second">{scenario.description}</span>}
              </th>
            ))}
          </tr>
        </thead>
        {candidates.map(({ name, description, verdict }, candidate) => (
          <tbody key={name}>
            <tr>
              <th scope="row">
                {name}
                {hasRequirements && <VerdictMark {...{ verdict }} label={VERDICT_LABELS[verdict]} />}
                {description !== undefined && <span className="second">{description}</span>}
              </th>
              {plan.scenarios.map((one, scenario) => {
                const isOpen = selected?.candidate === candidate && selected.scenario === scenario;
                return (
                  <td key={one.name}>
                    <Button
                      aria-expanded={isOpen}
                      onClick={() => setSelected(isOpen ? undefined : { candidate, scenario })}
                    >
                      <span className="visually-hidden">{name}, </span>
                      <span className="study-scenario strong">{one.name}: </span>
                      <CellValues {...{ result, candidate, scenario }} />
                    </Button>
                  </td>
                );
              })}
            </tr>
            {selected?.candidate === candidate && (
              <tr>
                <td className="study-runs" colSpan={plan.scenarios.length + 1}>
                  <CellRuns result={result} open={openFromCell} {...selected} />
                </td>
              </tr>
            )}
          </tbody>
        ))}
      </table>
    </section>
  );
}

function CellValues({ result, candidate, scenario }: CellProps): ReactNode {
  const { outcomes, runs } = result.candidates[candidate]!;
  const { consistency, isConsistent } = checksOf(runs[scenario]!);
  return (
    <>
      {consistency !== undefined && (
        <span className="study-value">
          <span className="second">consistency</span>{" "}
          <b className={isConsistent === true ? undefined : "study-weaker"}>{consistency}</b>
        </span>
      )}
      {result.columns.map((column, at) => {
        if (column.scenario !== scenario) return null;
        const outcome = outcomes[at]!;
        const [value, interval] = formatOutcome(column, outcome);
        const status = formatStatus(outcome);
        return (
          <span key={column.label} className="study-value">
            <span className="second">{column.label}</span>{" "}
            <span>
              {outcome.status !== undefined && <VerdictShape verdict={STATUS_MARKS[outcome.status]} />}
              <b>{value}</b> <span className="study-interval second">{interval}</span>{" "}
              <span className={status === "met" || status === "missed" ? "visually-hidden" : undefined}>
                {status}
              </span>{" "}
            </span>
            {outcome.versusBest?.order === "noise" && (
              <span className="second">{formatVersusBest(column, outcome)} </span>
            )}
          </span>
        );
      })}
    </>
  );
}

function CellRuns({ result, candidate, scenario, open }: CellProps & { readonly open: OpenRun }): ReactNode {
  const { name, outcomes } = result.candidates[candidate]!;
  const quality = result.plan.scenarios[scenario]!;
  const shown = result.columns.flatMap((column, at) =>
    column.scenario === scenario ? { column, outcome: outcomes[at]! } : [],
  );
  const indexes = new Set([
    ...shown.map(({ outcome }) => outcome.worst),
    ...shown[0]!.outcome.observations.keys(),
  ]);
  return (
    <>
      <p>{describeScenario(quality)}</p>
      <ul>
        {shown.map(({ column, outcome }) => {
          const text = [formatVersusBest(column, outcome), outcome.reason].filter(Boolean).join("; ");
          return text !== "" && <li key={column.label}>{`${column.label}: ${text.replaceAll("`", "")}`}</li>;
        })}
      </ul>
      <DataTable
        aria-label={`Runs of ${name} in ${quality.name}, worst first`}
        columns={["Run", ...shown.map(({ column }) => column.label)]}
      >
        {Array.from(indexes)
          .slice(0, MAX_LISTED_RUNS)
          .map((index) => {
            const run = runOf(result, candidate, scenario, index);
            return (
              <tr key={index}>
                <td>
                  <TextButton onClick={() => open(run, `A run of "${name}" in "${quality.name}".`)}>
                    Open seed {run.seed}
                  </TextButton>
                </td>
                {shown.map(({ column, outcome }) => (
                  <td key={column.label}>{formatObservation(column, outcome.observations[index]!)}</td>
                ))}
              </tr>
            );
          })}
      </DataTable>
    </>
  );
}
