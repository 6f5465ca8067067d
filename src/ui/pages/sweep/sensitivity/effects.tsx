import type { ReactNode } from "react";
import { toPercent } from "../../../../base/index.ts";
import {
  detectedPairs,
  rankFactors,
  sensitivityNotes,
  type Estimate,
  type Factor,
  type SensitivityResult,
} from "../../../../experiments/index.ts";
import type { Measure } from "../measure.ts";
import { formatEnds, measureTitle, formatMeasureValue } from "../measure-labels.ts";
import type { SensitivityState } from "./run-sensitivity.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

interface Props {
  readonly factors: readonly Factor[];
  readonly result: SensitivityResult;
  readonly metric: string;
  readonly units: SensitivityState["units"];
}

/** Shows how much each setting changes a metric, which settings interact, and any caveats about the results. */
export function Effects({ factors, result, metric, units }: Props): ReactNode {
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
    <div className="sweep-runs-frame">
      <table className="effects" aria-label={`What changes ${metric}`}>
        <caption>{measureTitle(measure, units)}: largest change over the values of each setting</caption>
        <thead>
          <tr>
            <th scope="col">setting</th>
            <th scope="col">change</th>
            <th scope="col" className="wide-only">
              direction
            </th>
            {hasSobolIndices && (
              <>
                <th scope="col" className="number wide-only">
                  explains alone
                </th>
                <th scope="col" className="number wide-only">
                  with others
                </th>
              </>
            )}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ name, size, finding, firstOrder, total }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                {size === undefined ? (
                  finding.charAt(0).toUpperCase() + finding.slice(1)
                ) : (
                  <span
                    className="effect"
                    title={formatEnds(size.low, size.high, measure, units).join(" to ")}
                  >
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
        </tbody>
      </table>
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
