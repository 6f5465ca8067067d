import type { ReactNode } from "react";
import type { SampleMethod } from "../../../../experiments/index.ts";
import { readSample, sampleText, USUAL_SAMPLE } from "./read-sample.ts";

interface Props {
  readonly sample: string | undefined;
  readonly onChange: (sample: string | undefined) => void;
}

export const METHOD_WORDS = {
  sobol: "Sobol sequence",
  latin: "Latin hypercube",
  random: "at random",
} as const satisfies Readonly<Record<SampleMethod, string>>;

/** Selects between running every combination and sampling the parameter space. */
export function ChooseSample({ sample, onChange }: Props): ReactNode {
  const known = sample === undefined ? undefined : (readSample(sample) ?? { ...USUAL_SAMPLE, points: 0 });
  return (
    <>
      <label className="sweep-metrics">
        Combinations
        <select
          value={known?.method ?? ""}
          onChange={(event) => {
            const method = event.currentTarget.value as SampleMethod | "";
            const points = known?.points || USUAL_SAMPLE.points;
            onChange(method === "" ? undefined : sampleText({ method, points }));
          }}
        >
          <option value="">all of them</option>
          {Object.entries(METHOD_WORDS).map(([method, words]) => (
            <option key={method} value={method}>
              a sample: {words}
            </option>
          ))}
        </select>
      </label>
      {known !== undefined && (
        <label className="sweep-seeds">
          Points of the sample
          <input
            type="number"
            min={2}
            required
            value={known.points === 0 ? "" : known.points}
            onChange={(event) => {
              const points = Math.floor(event.currentTarget.valueAsNumber) || 0;
              onChange(sampleText({ method: known.method, points }));
            }}
          />
        </label>
      )}
    </>
  );
}
