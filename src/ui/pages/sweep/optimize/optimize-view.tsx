import type { ReactNode } from "react";
import {
  COUNTING_NOTE,
  formatOptimizeResult,
  formatCostNote,
  formatPassCount,
  parseSearchCondition,
  type EvaluatedSetting,
  type Variations,
} from "../../../../experiments/index.ts";
import { formatInteger } from "../../../shared/format/time.ts";
import { VerdictMark } from "../../../shared/components/verdict-mark.tsx";
import { OutlineButton, TextButton } from "../../../shared/components/controls.tsx";
import { formatCombination } from "../measure.ts";
import type { SweepUrl } from "../../../views/experiments/experiment-urls.ts";
import { sweepFlags } from "../sweep-command.ts";
import type { SweepScenario } from "../../../views/experiments/use-sweep-scenario.ts";
import {
  runOptimization,
  MAX_RUNS_PER_COMBINATION,
  INITIAL_OPTIMIZATION_STATE,
  type OptimizationState,
} from "./run-optimization.ts";
import { useExperiment } from "../../../run/worker-pool/use-experiment.ts";
import { commandLine } from "../../../views/experiments/command-line.ts";
import { Command, Warnings } from "../../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../../views/experiments/experiment-progress.tsx";
import { visitRun } from "../../../views/experiments/visit-run.ts";
import { DataTable } from "../../../shared/components/data-table.tsx";

export interface OptimizeProps {
  readonly document: SweepScenario;
  readonly urlParams: SweepUrl;
  readonly vary: Variations;
  /** Returns to the form of this analysis. */
  readonly onChange: () => void;
}

/** Finds and shows the lowest-cost combination that meets a constraint in at least 95% of runs. */
export function OptimizeView({ document, urlParams, vary, onChange }: OptimizeProps): ReactNode {
  const { constraint = "", cost = "" } = urlParams;
  const { source } = document.from;
  const experiment = useExperiment(
    ["optimize", source, vary, constraint, cost],
    INITIAL_OPTIMIZATION_STATE,
    (pool, onProgress) => runOptimization(pool, source, { vary, constraint, cost }, onProgress),
  );
  const { result, runs, expected } = experiment.results;
  const command = commandLine("optimize", { ...source, set: [] }, [
    ...sweepFlags(source.set, { vary: urlParams.vary }, document.params),
    ["--constraint", constraint],
    ["--minimize", cost],
    ["--max-runs", String(MAX_RUNS_PER_COMBINATION)],
  ]);
  return (
    <>
      <aside aria-label="What was run">
        <h2>Optimization</h2>
        <h3>Constraint, in 95% of runs</h3>
        <p>{constraint}</p>
        <h3>Minimize</h3>
        <p>{cost}</p>
        <ExperimentProgress {...{ experiment, runs, expected }} />
        <p className="actions">
          <OutlineButton onClick={onChange}>Change</OutlineButton>
        </p>
        <Command from={document.from} command={command} />
      </aside>
      <main>
        <Warnings warnings={experiment.results.warnings} />
        {result === undefined ? (
          <p className="experiment-lead">
            All combinations are tried with the same few seeds. Those that clearly fail are dropped, and the
            cheaper half of the others is tried again.
          </p>
        ) : (
          <>
            <p className="experiment-result">{formatOptimizeResult(result, formatCombination)}</p>
            {result.best?.evidence !== undefined && <p>In one example run, {result.best.evidence}.</p>}
            <CandidateTable {...{ document }} found={experiment.results} />
            {parseSearchCondition(constraint).kind === "expression" && <p>{COUNTING_NOTE}</p>}
          </>
        )}
      </main>
    </>
  );
}

function formatCostValue(cost: number): string {
  if (Number.isNaN(cost)) return "–";
  if (cost === Infinity) return "unbounded";
  return Math.abs(cost) >= 1_000 ? formatInteger(cost) : String(Number(cost.toPrecision(4)));
}

/** Maximum number of table rows, centered on the best combination. */
const MAX_ROWS = 12;
const VERDICTS = { holds: "valid", fails: "invalid", open: "unknown", undecided: "unknown" } as const;
const VERDICT_LABELS = {
  holds: "met",
  fails: "not met",
  open: "uncertain",
  undecided: "undecided",
} as const;

function CandidateTable({
  document,
  found,
}: Pick<OptimizeProps, "document"> & { readonly found: OptimizationState }): ReactNode {
  const { result, failed } = found;
  const tried = (result?.tried ?? []).filter(({ runs }) => runs > 0);
  const best = tried.findIndex(({ set }) => set === result?.best?.set);
  const from = Math.max(0, Math.min(best - MAX_ROWS / 2, tried.length - MAX_ROWS));
  const open = ({ set }: EvaluatedSetting): void =>
    void document.from
      .hashOf(set, failed.get(JSON.stringify(set)) ?? "1")
      .then((hash) => visitRun(hash, `A run of the optimization, with ${formatCombination(set)}.`));
  return (
    <div className="sweep-runs experiment-table">
      <DataTable
        aria-label="Combinations, cheapest first"
        columns={[
          "combination",
          ["cost", "number"],
          "constraint",
          ["runs that met it", "number wide-only"],
          ["a run", "visually-hidden"],
        ]}
      >
        {tried.slice(from, from + MAX_ROWS).map((one) => (
          <tr key={formatCombination(one.set)} className={one.set === result?.best?.set ? "best" : ""}>
            <th scope="row">{formatCombination(one.set)}</th>
            <td className="number">
              {formatCostValue(one.cost)}
              {formatCostNote(one) !== "" && (
                <div>
                  <small>{formatCostNote(one)}</small>
                </div>
              )}
            </td>
            <td>
              <VerdictMark verdict={VERDICTS[one.verdict]} label={VERDICT_LABELS[one.verdict]} />
            </td>
            <td className="number wide-only">{formatPassCount(one)}</td>
            <td>
              <TextButton onClick={() => open(one)}>
                {failed.has(JSON.stringify(one.set)) ? "Open one that failed" : "Open one"}
                <span className="visually-hidden">, with {formatCombination(one.set)}</span>
              </TextButton>
            </td>
          </tr>
        ))}
      </DataTable>
    </div>
  );
}
