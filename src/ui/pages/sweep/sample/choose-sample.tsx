import type { ReactNode } from "react";
import type { SampleMethod } from "../../../../experiments/index.ts";
import { parseSamplePlan, formatSamplePlan, DEFAULT_SAMPLE_PLAN } from "../form/parse-plan.ts";
import { Select, TextInput } from "../../../shared/components/controls.tsx";

interface Props {
  readonly sample: string | undefined;
  readonly onChange: (sample: string | undefined) => void;
}

export const SAMPLE_METHOD_LABELS = {
  sobol: "Sobol sequence",
  latin: "Latin hypercube",
  random: "at random",
} as const satisfies Readonly<Record<SampleMethod, string>>;

/** Selects between running every combination and sampling the parameter space. */
export function ChooseSample({ sample, onChange }: Props): ReactNode {
  const plan =
    sample === undefined ? undefined : (parseSamplePlan(sample) ?? { ...DEFAULT_SAMPLE_PLAN, points: 0 });
  return (
    <>
      <label className="sweep-field">
        Combinations
        <Select
          value={plan?.method ?? ""}
          options={Object.entries(SAMPLE_METHOD_LABELS).map(([name, label]) => [name, `a sample: ${label}`])}
          onChange={(name) => {
            const points = plan?.points || DEFAULT_SAMPLE_PLAN.points;
            onChange(name === "" ? undefined : formatSamplePlan({ method: name as SampleMethod, points }));
          }}
        >
          <option value="">all of them</option>
        </Select>
      </label>
      {plan !== undefined && (
        <label className="sweep-seeds row">
          Sample size
          <TextInput
            type="number"
            min={2}
            required
            value={plan.points === 0 ? "" : plan.points}
            onChange={(text) => onChange(formatSamplePlan({ ...plan, points: Math.floor(Number(text)) }))}
          />
        </label>
      )}
    </>
  );
}
