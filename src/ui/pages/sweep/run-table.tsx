import { useState, type ReactNode } from "react";
import { labelOfCheck, observedValue, type SweepRow, type SweepSource } from "../../../experiments/index.ts";
import { formatCoverage } from "../../../metrics/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { CheckMark } from "../../shared/components/check-mark.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { TextButton } from "../../shared/components/controls.tsx";
import type { CheckResult, RunPosition } from "../../../scenario/index.ts";
import {
  formatCombination,
  formatMeasureValue,
  isMoreBetter,
  isProportionMeasure,
  worstFirst,
  type Measure,
} from "./measure.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { DEBOUNCED, useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { visitRun } from "../../views/experiments/visit-run.ts";
import type { SweepChartProps } from "./charts/curve.tsx";
import { DataTable } from "../../shared/components/data-table.tsx";

interface Props extends Omit<SweepChartProps, "vary" | "onSelect"> {
  readonly document: SweepScenario;
  /** The scenario with the sweep's additional metrics. */
  readonly source: SweepSource;
  /**
   * All metrics, claims, and correctness checks that the sweep reports for each run. The table gets an extra column for
   * each check, up to `MAX_CHECK_COLUMNS`.
   */
  readonly results: readonly Measure[];
  /** Whether the sweep has stopped producing runs. */
  readonly isIdle: boolean;
}

/** Number of runs shown initially. */
const INITIAL_ROWS = 7;
const MAX_CHECK_COLUMNS = 2;

/**
 * Lists the runs of the selected combination, worst first. Each row has a button that opens the run at the time most
 * relevant to the displayed measure.
 */
export function RunTable(props: Props): ReactNode {
  const { runs, results, measure, units, selected } = props;
  const [isExpanded, setExpanded] = useState(false);
  const all = worstFirst(runs.rowsOf(selected), measure);
  const shown = isExpanded ? all : all.slice(0, INITIAL_ROWS);
  const openingTimes = useOpeningTimes(props, all.slice(0, INITIAL_ROWS));
  const open = (row: SweepRow): void => void openRun(props, row, openingTimes.get(row.index));
  const maxValue = Math.max(...all.map((row) => observedValue(row, measure) ?? 0));
  const checks = results
    .filter(({ kind, name }) => kind === "check" && (measure.kind !== "check" || name !== measure.name))
    .slice(0, MAX_CHECK_COLUMNS);
  const isBoolean = isProportionMeasure(measure, units);
  return (
    <section className="sweep-runs" aria-label="Runs of the selected combination">
      <p className="sweep-runs-head">
        <b>
          {all.length === 0
            ? "No run yet"
            : `Runs with ${formatCombination(runs.points[selected]!) || "these settings"}`}
        </b>
        <span className="quiet">
          {formatInteger(shown.length)} of {formatInteger(all.length)},{" "}
          {measure.kind === "claim"
            ? "not met first"
            : measure.kind === "check"
              ? "violated first"
              : `${(isBoolean ? ["“yes”", "“no”"] : ["highest", "lowest"])[Number(isMoreBetter(measure))]!} first`}
        </span>
        {all.length > INITIAL_ROWS && (
          <TextButton onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? "Fewer" : `All ${formatInteger(all.length)}`}
          </TextButton>
        )}
      </p>
      <div className="experiment-table">
        <DataTable
          columns={[
            ["seed", "number"],
            ["fingerprint", "wide-only"],
            [measure.kind === "claim" ? "condition" : measure.name, isBoolean ? "" : "number"],
            !isBoolean && ["relative size and coverage", "visually-hidden"],
            ...checks.map(({ name }) => [name.slice(name.indexOf("/") + 1), "wide-only"] as const),
            ["the run itself", "visually-hidden"],
          ]}
        >
          {shown.map((row) => (
            <tr key={row.seed}>
              <th scope="row" className="number">
                {row.seed}
              </th>
              <td className="wide-only mono">{row.fingerprint}</td>
              <td className={isBoolean ? "" : "number"}>
                <RunValue {...{ row, measure, units }} />
              </td>
              {!isBoolean && (
                <td>
                  <span className="wide-only bar">
                    <i
                      style={{
                        width: `${maxValue > 0 ? ((observedValue(row, measure) ?? 0) / maxValue) * 100 : 0}%`,
                      }}
                    />
                  </span>
                  <span className="quiet">{formatCoverage(row.coverage?.[measure.name])}</span>
                </td>
              )}
              {checks.map(({ name }) => (
                <td key={name} className="wide-only">
                  <CheckVerdict {...{ row, name }} />
                </td>
              ))}
              <td>
                <TextButton onClick={() => open(row)}>
                  {openingTimes.has(row.index)
                    ? `Open at ${formatSeconds(openingTimes.get(row.index)!.atUs)} s`
                    : "Open"}
                  <span className="visually-hidden">, the run with seed {row.seed}</span>
                </TextButton>
              </td>
            </tr>
          ))}
        </DataTable>
      </div>
    </section>
  );
}

/** Shows a check's verdict. A run that stopped early can prove a violation, but not its absence. */
function CheckVerdict({ row, name }: { readonly row: SweepRow; readonly name: string }): ReactNode {
  const verdict = row.verdicts[name] as CheckResult["verdict"] | undefined;
  if (verdict === undefined) return "–";
  const check = {
    name,
    verdict: row.exceededLimit !== undefined && verdict === "valid" ? "unknown" : verdict,
  };
  const label = labelOfCheck(check);
  return label === undefined ? (
    <CheckMark check={check} />
  ) : (
    <VerdictMark verdict={check.verdict} label={label} />
  );
}

function RunValue({
  row,
  measure,
  units,
}: Pick<Props, "measure" | "units"> & { readonly row: SweepRow }): ReactNode {
  const value = observedValue(row, measure);
  if (value === null && row.exceededLimit !== undefined) return `stopped early: ${row.exceededLimit}`;
  if (measure.kind === "check") return <CheckVerdict row={row} name={measure.name} />;
  if (measure.kind === "claim") {
    const verdict = row.claims[measure.name] as CheckResult["verdict"] | undefined;
    if (verdict === undefined) return "–";
    // A claim's description assumes the scenario's original settings, which a sweep changes. The label therefore says
    // only whether the claim's condition is met.
    const label = { valid: "met", invalid: "not met" }[verdict as string];
    return <VerdictMark verdict={verdict} {...(label === undefined ? {} : { label })} />;
  }
  if (value === null) {
    const why = row.whyUnknown?.[measure.name]?.replaceAll("`", "");
    return why === undefined ? "no value" : <span className="sweep-why">no value: {why}</span>;
  }
  if (isProportionMeasure(measure, units)) return value === 1 ? "yes" : "no";
  return formatMeasureValue(value, measure, units);
}

/** Finds the times at which the first runs open, once the sweep has left the workers idle. */
function useOpeningTimes(
  { source, measure, isIdle }: Props,
  rows: readonly SweepRow[],
): ReadonlyMap<number, RunPosition> {
  const jobs = rows.map(({ index, seed, set }) => ({ index, seed, set }));
  return useExperiment(
    isIdle && jobs.length > 0 ? ["openings", source, measure.name, jobs] : undefined,
    { found: new Map<number, RunPosition>() },
    async (pool, onProgress) => {
      const found = new Map<number, RunPosition>();
      for (const job of jobs) {
        found.set(job.index, await pool.call((api) => api.findKeyEvent(source, job, measure.name)));
        onProgress({ found: new Map(found) });
      }
    },
    DEBOUNCED,
  ).results.found;
}

/** Opens a run at its first violation, or else at the time most relevant to the measure. See `findKeyEvent`. */
async function openRun(
  { document, source, measure }: Props,
  row: SweepRow,
  position?: RunPosition,
): Promise<void> {
  if (position === undefined) {
    const pool = startWorkerPool(1);
    position = await pool.call((api) => api.findKeyEvent(source, row, measure.name)).catch(() => undefined);
    pool.stop();
  }
  const settings = [formatCombination(row.set), `seed ${row.seed}`].filter(Boolean).join(", ");
  visitRun(await document.from.hashOf(row.set, row.seed, position), `A run of the sweep, with ${settings}.`);
}
