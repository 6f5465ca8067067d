import { useId, useState, type ReactNode } from "react";
import { toPercent } from "../../../../base/index.ts";
import {
  constantSettings,
  detectedPairs,
  rankFactors,
  sensitivityNotes,
  type Estimate,
  type Factor,
  type SensitivityResult,
} from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";
import { RunLength } from "../form/run-length.tsx";
import type { OptimizeProps } from "../optimize/optimize-view.tsx";
import { toFactorTexts } from "../form/values-form.ts";
import {
  INITIAL_SENSITIVITY_STATE,
  MORRIS_TRAJECTORIES,
  runSensitivityAnalysis,
  SOBOL_SAMPLES,
  type SensitivityState,
} from "./run-sensitivity.ts";
import { formatEnds, formatMeasureValue, measureTitle, type Measure } from "../measure.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";
import { useExperiment } from "../../../run/worker-pool/use-experiment.ts";
import { commandLine } from "../../../views/experiments/command-line.ts";
import { Command, SettingList, Warnings } from "../../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../../views/experiments/experiment-progress.tsx";
import { OutlineButton, Select } from "../../../shared/components/controls.tsx";
import { DataTable } from "../../../shared/components/data-table.tsx";

interface SensitivityViewProps extends Omit<OptimizeProps, "vary"> {
  /** Opens the sweep form with these parameters to vary. */
  readonly onVary: (vary: Settings) => void;
}

/** Number of top-ranked parameters suggested for a sweep. Two are easy to chart. */
const SUGGESTED_PARAM_COUNT = 2;

/** Ranks parameters by their effect on each metric, for when a full sweep would take too long. */
export function SensitivityView({ document, urlParams, onVary, onChange }: SensitivityViewProps): ReactNode {
  // Multiplies the default numbers of Morris trajectories and Sobol samples, and with them the number of runs.
  const [effort, setEffort] = useState(1);
  const [shown, setShown] = useState(urlParams.show);
  const id = useId();
  const { vary, metrics = [] } = urlParams;
  const { source } = document.from;
  const experiment = useExperiment(
    ["sensitivity", source, vary, metrics, effort],
    INITIAL_SENSITIVITY_STATE,
    (pool, onProgress) => runSensitivityAnalysis(pool, source, vary, metrics, effort, onProgress),
  );
  const { result, factors, units, runs, expected } = experiment.results;
  const names = Object.keys(result?.metrics ?? {});
  const metric = names.find((name) => name === shown) ?? names[0];
  const top =
    result === undefined || metric === undefined
      ? []
      : rankFactors(factors, result, metric, String)
          .slice(0, SUGGESTED_PARAM_COUNT)
          .flatMap(({ name }) => vary.filter(([other]) => other === name));
  const set = constantSettings(
    source.set,
    document.params,
    vary.map(([name]) => name),
  );
  const command = commandLine("sensitivity", { ...source, set }, [
    ...toFactorTexts(vary).map(([name, text]) => ["--vary", `${name}=${text}`] as const),
    ...metrics.map((name) => ["--metric", name] as const),
    ["--trajectories", String(MORRIS_TRAJECTORIES * effort)],
    ["--samples", String(SOBOL_SAMPLES * effort)],
  ]);
  return (
    <>
      <aside aria-label="What was run">
        <h2>Sensitivity analysis</h2>
        <SettingList title="Varied together" entries={toFactorTexts(vary)} />
        <RunLength {...{ document, vary }} />
        <ExperimentProgress {...{ experiment, runs, expected }} />
        <p className="actions">
          <OutlineButton onClick={onChange}>Change</OutlineButton>
        </p>
        <Command from={document.from} command={command} />
      </aside>
      <main>
        <Warnings warnings={experiment.results.warnings} />
        {result === undefined || metric === undefined ? (
          <p className="experiment-lead">
            Morris screening changes one setting at a time, from many base points. Sobol indices then divide
            the variance among the settings and their interactions.
          </p>
        ) : (
          <>
            <p className="sweep-choice actions quiet">
              <label htmlFor={id}>What changes</label>
              <Select id={id} value={metric} options={names} onChange={setShown} />
            </p>
            <Effects {...{ factors, result, metric, units }} />
            <p className="actions">
              <OutlineButton onClick={() => onVary(top)}>
                Sweep {top.map(([name]) => name).join(" and ")}
              </OutlineButton>
              {experiment.phase === "done" && (
                <OutlineButton onClick={() => setEffort(4 * effort)}>Repeat with 4 × the runs</OutlineButton>
              )}
            </p>
          </>
        )}
      </main>
    </>
  );
}

interface EffectsProps {
  readonly factors: readonly Factor[];
  readonly result: SensitivityResult;
  readonly metric: string;
  readonly units: SensitivityState["units"];
}

/** Shows how much each setting changes a metric, which settings interact, and any caveats about the results. */
function Effects({ factors, result, metric, units }: EffectsProps): ReactNode {
  const measure: Measure = { kind: "metric", name: metric };
  const format = (value: number): string => formatMeasureValue(value, measure, units);
  const rows = rankFactors(factors, result, metric, format);
  const hasSobolIndices = result.metrics[metric]!.variance !== undefined;
  const scale = 100 / (Math.max(...rows.map(({ size }) => size?.high ?? 0)) || 1);
  const pairs = detectedPairs(factors, result, metric).map(
    ({ name, index }) => `${name}: ${formatVarianceFraction(index)}`,
  );
  const uniqueKey = createUniqueKeys();
  return (
    <div className="experiment-table">
      <DataTable
        className="effects"
        aria-label={`What changes ${metric}`}
        caption={`${measureTitle(measure, units)}: largest change over the values of each setting`}
        columns={[
          "setting",
          "change",
          ["direction", "wide-only"],
          hasSobolIndices && ["first-order index", "number wide-only"],
          hasSobolIndices && ["total-order index", "number wide-only"],
        ]}
      >
        {rows.map(({ name, size, finding, firstOrder, total }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>
              {size === undefined ? (
                finding.charAt(0).toUpperCase() + finding.slice(1)
              ) : (
                <span className="effect" title={formatEnds(size.low, size.high, measure, units).join(" to ")}>
                  <i style={{ width: `${scale * size.value}%` }} />
                  <b style={{ left: `${scale * size.low}%`, right: `${100 - scale * size.high}%` }} />
                  <span>{format(size.value)}</span>
                </span>
              )}
            </td>
            <td className="wide-only">{size === undefined ? "" : finding}</td>
            {hasSobolIndices && (
              <>
                <td className="number wide-only">{formatVarianceFraction(firstOrder)}</td>
                <td className="number wide-only">{formatVarianceFraction(total)}</td>
              </>
            )}
          </tr>
        ))}
      </DataTable>
      {hasSobolIndices && (
        <p className="sweep-estimate">
          {pairs.length === 0
            ? "No interaction of two settings was detected."
            : `Interactions: ${pairs.join("; ")}.`}
        </p>
      )}
      {sensitivityNotes(factors, result, metric, format).map((note) => (
        <p key={uniqueKey(note)} className="sweep-estimate">
          {note}
        </p>
      ))}
      <p className="quiet">
        Method: Morris screening{hasSobolIndices && " and Sobol indices"}, with 95% intervals that include the
        variation between seeds.
      </p>
    </div>
  );
}

function formatVarianceFraction(fraction: Estimate | undefined): string {
  return fraction === undefined
    ? "–"
    : `${toPercent(fraction.low, 0, Math.floor)} to ${toPercent(fraction.high, 0, Math.ceil)}%`;
}
