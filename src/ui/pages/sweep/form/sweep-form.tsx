import { useId, type ReactNode } from "react";
import {
  combinationAt,
  countCombinations,
  scenarioJobs,
  type InvalidSweep,
  type PreparedSweep,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import { workerPoolSize, type WorkerPool } from "../../../run/worker-pool/worker-pool.ts";
import { formatInteger, formatTimeEstimate } from "../../../shared/format/time.ts";
import {
  Form,
  OutlineButton,
  SubmitButton,
  TextButton,
  TextInput,
  Options,
} from "../../../shared/components/controls.tsx";
import {
  canVaryMore,
  MAX_SWEEP_RUNS,
  MAX_VARIED_PARAMS,
  parseSamplePlan,
  parseVariedFactors,
  parseVariedValues,
  valuesOfFactor,
} from "./parse-plan.ts";
import { ChooseSample } from "../sample/choose-sample.tsx";
import { useVariations } from "../sample/use-variations.ts";
import type { SweepUrl } from "../../../views/experiments/experiment-urls.ts";
import type { Draft, Goal } from "../../../views/experiments/experiment-memory.ts";
import { sweepCommand } from "../sweep-command.ts";
import type { SweepScenario } from "../../../views/experiments/use-sweep-scenario.ts";
import { initialParamValues } from "./values-form.ts";
import { VaryField } from "./vary-field.tsx";
import { InvalidInputError, type Result } from "../../../../base/index.ts";
import { findParam } from "../../../../scenario/migrate/v1-params.ts";
import { DEBOUNCED, useExperiment } from "../../../run/worker-pool/use-experiment.ts";

/** Returns the metrics to measure in addition to the scenario's own. */
export function metricsOf({ metrics }: Pick<Draft, "metrics">): readonly string[] {
  return metrics.split(",").flatMap((name) => (name.trim() === "" ? [] : [name.trim()]));
}

interface Props {
  readonly document: SweepScenario;
  readonly draft: Draft;
  readonly form: SweepUrl["form"];
  readonly goal: Goal;
  readonly onChange: (draft: Draft) => void;
  readonly onGoalChange: (goal: Goal) => void;
  readonly onRun: () => void;
  /** Returns to the existing results. */
  readonly onLeave?: (() => void) | undefined;
}

/** Form for the varied parameters, their values, and the number of seeds per combination. */
export function SweepForm({
  document,
  draft,
  form,
  goal,
  onChange,
  onGoalChange,
  onRun,
  onLeave,
}: Props): ReactNode {
  const id = useId();
  const { vary, seeds } = draft;
  const sample = form === undefined ? draft.sample : undefined;
  const { params, paths, metrics } = document;
  const parsed =
    sample === undefined && form !== "sensitivity"
      ? parseVariedValues(vary)
      : parseVariedFactors(vary).map((one) => (one.ok ? { ...one, value: valuesOfFactor(one.value) } : one));
  const { variations: plan, error } = useVariations(document.from.source, vary, seeds, sample);
  const preview = usePreview(document.from.source, plan, metricsOf(draft));
  const unvariedParam = params.find((param) => !vary.some(([name]) => findParam(params, name) === param));
  const hasGoal =
    form !== "optimize" || (vary.length > 0 && goal.constraint.trim() !== "" && goal.cost.trim() !== "");
  const isReady =
    form === "sensitivity"
      ? vary.length >= 2 && parsed.every(({ ok }) => ok)
      : plan !== undefined && preview.prepared?.ok === true && hasGoal;
  return (
    <Form
      className="sweep-form"
      onSubmit={() => {
        if (isReady) onRun();
      }}
    >
      <datalist id={`${id}-names`}>
        <Options options={params.map(({ name, label = "" }) => [name, label])} />
        <Options options={paths} />
      </datalist>
      {vary.map(([name, text], index) => (
        <VaryField
          // Rows are keyed by index because the name changes with every keystroke.
          // oxlint-disable-next-line react/no-array-index-key
          key={index}
          {...{ name, text, params }}
          datalistId={`${id}-names`}
          values={parsed[index]!}
          isSampled={sample !== undefined || form === "sensitivity"}
          onChange={(entry) => onChange({ ...draft, vary: vary.with(index, entry) })}
          onRemove={() => onChange({ ...draft, vary: vary.toSpliced(index, 1) })}
        />
      ))}
      {canVaryMore(vary) && (
        <TextButton
          onClick={() => {
            const next =
              unvariedParam === undefined
                ? (["", ""] as const)
                : ([unvariedParam.name, initialParamValues(unvariedParam)] as const);
            onChange({ ...draft, vary: [...vary, next] });
          }}
        >
          {vary.length === 0 ? "Vary a setting" : "Vary another setting"}
        </TextButton>
      )}
      {vary.length >= 2 && form === undefined && (
        <ChooseSample
          sample={sample}
          onChange={(next) => {
            const { sample: _, ...rest } = draft;
            onChange(next === undefined ? rest : { ...rest, sample: next });
          }}
        />
      )}
      {form === undefined && (
        <label className="sweep-seeds row">
          Seeds per combination
          <TextInput
            type="number"
            min={1}
            max={MAX_SWEEP_RUNS}
            required
            value={seeds === 0 ? "" : seeds}
            onChange={(text) => onChange({ ...draft, seeds: Math.floor(Number(text)) })}
          />
        </label>
      )}
      {form === "optimize" ? (
        <>
          <TextField
            label="Constraint"
            placeholder="metric(latency p50) < 50ms"
            value={goal.constraint}
            onChange={(constraint) => onGoalChange({ ...goal, constraint })}
          />
          <TextField
            label="Minimize"
            placeholder={`${vary[0]?.[0] ?? "a setting"}, or a metric`}
            value={goal.cost}
            onChange={(cost) => onGoalChange({ ...goal, cost })}
          />
        </>
      ) : (
        <TextField
          label="Extra metrics"
          placeholder="such as time-to-leader"
          suggestions={metrics}
          value={draft.metrics}
          onChange={(text) => onChange({ ...draft, metrics: text })}
        />
      )}
      {form === "sensitivity" && vary.length < 2 && <p className="second">Vary at least two settings.</p>}
      {(form === undefined ||
        (form === "optimize" && (error !== undefined || preview.prepared?.ok === false))) && (
        <Forecast
          {...{ document, draft, plan }}
          preview={error === undefined ? preview : { error }}
          isValid={parsed.every(({ ok }) => ok)}
        />
      )}
      <p className="actions">
        <SubmitButton disabled={!isReady}>Run</SubmitButton>
        {onLeave !== undefined && <OutlineButton onClick={onLeave}>Back to the results</OutlineButton>}
      </p>
    </Form>
  );
}

interface TextFieldProps extends Readonly<Record<"label" | "placeholder" | "value", string>> {
  readonly suggestions?: readonly string[];
  readonly onChange: (text: string) => void;
}

function TextField({ label, onChange, ...input }: TextFieldProps): ReactNode {
  return (
    <label className="sweep-field">
      {label}
      <TextInput onChange={onChange} {...input} />
    </label>
  );
}

interface ForecastProps extends Pick<Props, "document" | "draft"> {
  readonly preview: Preview;
  readonly plan: Variations | undefined;
  readonly isValid: boolean;
}

/** Shows the number of runs and their estimated duration, or the reason the sweep cannot start. */
function Forecast({ document, draft, plan, preview, isValid }: ForecastProps): ReactNode {
  const { vary, seeds, sample } = draft;
  const points = sample === undefined ? undefined : (parseSamplePlan(sample)?.points ?? 0);
  if (!isValid || seeds < 1 || points === 0) return null;
  if (vary.length > MAX_VARIED_PARAMS && points === undefined)
    return (
      <p className="sweep-forecast">
        No chart can show all combinations of {vary.length} settings. Sample them, or run a sensitivity
        analysis first.
      </p>
    );
  const lengths =
    points === undefined
      ? parseVariedValues(vary).map((values) => (values.ok ? values.value.length : 0))
      : // Random sampling can draw the same combination of settings twice. Count the combinations in the plan once it is available, because there may be fewer than the requested number of points.
        [plan === undefined ? points : countCombinations(plan)];
  const runs = lengths.reduce((product, length) => product * length, seeds);
  if (runs > MAX_SWEEP_RUNS) {
    return (
      <div className="sweep-forecast has-error" role="alert">
        <p>
          That would be {formatInteger(runs)} runs; the browser limit is {formatInteger(MAX_SWEEP_RUNS)}.
          Choose fewer values or seeds, or run it from a terminal:
        </p>
        <code>
          {sweepCommand(document.from.source, { ...draft, metrics: metricsOf(draft) }, document.params)}
        </code>
      </div>
    );
  }
  const {
    prepared,
    runMs,
    error = prepared?.ok === false ? formatRejection(prepared.error) : undefined,
  } = preview;
  if (error !== undefined)
    return (
      <p className="sweep-forecast has-error" role="alert">
        {error}
      </p>
    );
  const parts = [...lengths, seeds].map(formatInteger).join(" × ");
  return (
    <p className="sweep-forecast" aria-live="polite">
      {lengths.length > 0 && `${parts} = `}
      <b>
        {formatInteger(runs)} {runs === 1 ? "run" : "runs"}
      </b>
      {runMs === undefined
        ? ", estimating the time…"
        : `, ${formatTimeEstimate((runs * runMs) / workerPoolSize())}`}
    </p>
  );
}

function formatRejection({ errors, invalidCount, checkedCount }: InvalidSweep): string {
  const [{ problem, accepted = [], nearest }] = errors as [(typeof errors)[number]];
  const count =
    invalidCount === checkedCount
      ? ""
      : `${formatInteger(invalidCount)} of ${formatInteger(checkedCount)} combinations cannot run: `;
  const help =
    nearest !== undefined
      ? `; did you mean ${nearest}?`
      : accepted.length > 0
        ? `; expected: ${accepted.slice(0, 4).join(", ")}`
        : "";
  return `${count}${problem}${help}`;
}

/** Validation result and time estimate for a sweep that has not started. */
interface Preview {
  readonly prepared?: Result<PreparedSweep, InvalidSweep>;
  /** Wall-clock time per run. */
  readonly runMs?: number;
  /** The error message if validating the sweep, or timing a few of its runs for the estimate, threw an exception. */
  readonly error?: string | undefined;
}

/** Validates the combinations and times a few trial runs. Does nothing while `vary` is undefined. */
function usePreview(source: SweepSource, vary: Variations | undefined, metrics: readonly string[]): Preview {
  const { results, error } = useExperiment<Preview>(
    vary && ["preview", source, vary, metrics],
    {},
    async (pool, onProgress) => {
      const prepared = await pool.call((api) => api.prepareSweep(source, vary!, metrics));
      onProgress({ prepared });
      if (prepared.ok) onProgress({ runMs: await timeRuns(pool, prepared.value.source, vary!) });
    },
    DEBOUNCED,
  );
  return { ...results, error };
}

/**
 * To estimate how long a sweep will take, `timeRuns` times small batches of its runs. A batch ends after this much
 * wall-clock time or this many runs, whichever comes first.
 */
const TRIAL_DURATION_MS = 250;
const MAX_TRIAL_RUNS = 50;

/**
 * Estimates the wall-clock time per run on one worker, in milliseconds. Times the first and last parameter combinations
 * and returns the mean.
 */
async function timeRuns(pool: WorkerPool, source: SweepSource, vary: Variations): Promise<number> {
  let totalMs = 0;
  for (const combination of [0, countCombinations(vary) - 1]) {
    const set = combinationAt(vary, combination);
    const jobs = Array.from({ length: MAX_TRIAL_RUNS }, (_, index) => ({
      index,
      seed: String(index + 1),
      set,
    }));
    const time = async (): Promise<number> => {
      const startMs = performance.now();
      const rows = await pool.call((api) =>
        api.runBatch({ type: scenarioJobs(source), jobs }, TRIAL_DURATION_MS),
      );
      if (!rows.ok) throw new InvalidInputError(rows.error);
      return (performance.now() - startMs) / rows.value.length;
    };
    // The first batch of runs is slower, because it includes parsing the scenario and JIT warm-up. Time a second batch
    // and use that instead, unless the runs are so slow that repeating them would take too long.
    const firstMs = await time();
    totalMs += firstMs > 4 * TRIAL_DURATION_MS ? firstMs : await time();
  }
  return totalMs / 2;
}
