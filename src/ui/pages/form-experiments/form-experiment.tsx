import { Fragment, useId, useState, type ReactNode } from "react";
import type { Result } from "../../../base/index.ts";
import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import type { ExperimentKind } from "../../views/experiments/experiment-memory.ts";
import { formHash, parseScenarioRef } from "../../views/experiments/experiment-urls.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { changedValues, readValues, validateField, type Field, type Values } from "./fields.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command } from "../../views/experiments/experiment-parts.tsx";
import { Checkbox, Form, Select, TextInput } from "../../shared/components/controls.tsx";
import "./form-experiment.css";

/** An experiment whose inputs are a flat list of fields. */
export interface FormExperiment {
  readonly kind: ExperimentKind;
  readonly title: string;
  /** Shown until the experiment starts. */
  readonly explanation: string;
  /** Returns the form's fields, or why the experiment does not apply. */
  readonly fieldsOf: (scenario: SweepScenario, ref: ScenarioRef) => Result<readonly Field[], string>;
  readonly commandOf: (inputs: Inputs) => string;
  /** Starts the experiment on mount, and shows its progress and result. */
  readonly Outcome: (inputs: Inputs) => ReactNode;
}

/** A scenario and a valid form. */
export interface Inputs {
  readonly scenario: SweepScenario;
  readonly scenarioRef: ScenarioRef;
  readonly fields: readonly Field[];
  readonly values: Values;
}

interface Props {
  readonly experiment: FormExperiment;
  readonly of: string;
  readonly query: string;
}

/** The page of an experiment, with the form on the left and the result on the right. */
export function FormExperimentPage({ experiment, of, query }: Props): ReactNode {
  const [urlParams] = useState(() => parseScenarioRef(of, query));
  const { kind, fieldsOf } = experiment;
  const [hash, setHash] = useState(`#/${kind}/${of}${query === "" ? "" : `?${query}`}`);
  const onChange = (values: Values): void => setHash(formHash(kind, urlParams, Object.entries(values)));
  return (
    <ExperimentPage {...{ kind, urlParams, hash }}>
      {(scenario) => {
        const fields = fieldsOf(scenario, urlParams);
        return (
          fields.ok && (
            <Workbench
              {...{ experiment, scenario, query, onChange }}
              scenarioRef={urlParams}
              fields={fields.value}
            />
          )
        );
      }}
    </ExperimentPage>
  );
}

interface WorkbenchProps extends Omit<Props, "of">, Omit<Inputs, "values"> {
  /** Receives the fields for the URL. They include `run` if the form matches the result on the page. */
  readonly onChange: (values: Values) => void;
}

function Workbench({
  experiment,
  scenario,
  scenarioRef,
  fields,
  query,
  onChange,
}: WorkbenchProps): ReactNode {
  const { title, explanation, commandOf, Outcome } = experiment;
  const [values, setValues] = useState(() => readValues(fields, query));
  const isInvalid = (field: Field): boolean => validateField(field, values[field.name]!) !== undefined;
  const isValid = !fields.some(isInvalid);
  const [started, setStarted] = useState(() =>
    isValid && new URLSearchParams(query).has("run") ? { values, count: 0 } : undefined,
  );
  const [opensAdvanced] = useState(() =>
    fields.some(({ name, initial = "", isAdvanced }) => isAdvanced === true && values[name] !== initial),
  );
  const isStarted = (form: Values): boolean => JSON.stringify(form) === JSON.stringify(started?.values);
  const publish = (form: Values, isRun: boolean): void =>
    onChange({ ...changedValues(fields, form), ...(isRun ? { run: "true" } : {}) });
  const inputs = (isAdvanced: boolean): ReactNode =>
    fields
      .filter((field) => (field.isAdvanced ?? false) === isAdvanced)
      .map((field) => (
        <FieldInput
          key={field.name}
          field={field}
          value={values[field.name]!}
          onChange={(value) => {
            const next = { ...values, [field.name]: value };
            setValues(next);
            publish(next, isStarted(next));
          }}
        />
      ));
  return (
    <>
      <aside aria-label="What to run">
        <h2>{title}</h2>
        <Form
          className="field-form"
          onSubmit={() => {
            setStarted({ values, count: (started?.count ?? 0) + 1 });
            publish(values, true);
          }}
        >
          <div className="form-fields">{inputs(false)}</div>
          <details open={opensAdvanced}>
            <summary>More options</summary>
            <div className="form-fields">{inputs(true)}</div>
          </details>
          <p className="actions">
            <button type="submit" className={isStarted(values) ? "outline" : "primary"} disabled={!isValid}>
              {isStarted(values) ? "Run again" : "Run"}
            </button>
            {started !== undefined && !isStarted(values) && (
              <span className="quiet">The result is for earlier values.</span>
            )}
          </p>
        </Form>
        {isValid && (
          <Command from={scenario.from} command={commandOf({ scenario, scenarioRef, fields, values })} />
        )}
      </aside>
      <main>
        {started === undefined ? (
          <p className="experiment-lead">{explanation}</p>
        ) : (
          <Outcome key={started.count} {...{ scenario, scenarioRef, fields }} values={started.values} />
        )}
      </main>
    </>
  );
}

interface FieldProps {
  readonly field: Field;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function FieldInput({ field, value, onChange }: FieldProps): ReactNode {
  const id = useId();
  const { label, hint, placeholder, range, choices, suggestions, isCheckbox = false } = field;
  const error = validateField(field, value);
  const note = error ?? hint;
  const common = { id, value, "aria-invalid": error !== undefined, "aria-describedby": note && `${id}-note` };
  return (
    <div className={range === undefined || hint !== undefined ? "wide" : undefined}>
      {!isCheckbox && <label htmlFor={id}>{label}</label>}
      {isCheckbox ? (
        <Checkbox
          checked={value === "true"}
          aria-describedby={common["aria-describedby"]}
          onChange={(isChecked) => onChange(isChecked ? "true" : "")}
        >
          {label}
        </Checkbox>
      ) : choices === undefined ? (
        <TextInput
          inputMode={range && "numeric"}
          suggestions={suggestions}
          placeholder={placeholder}
          onChange={onChange}
          {...common}
        />
      ) : (
        <Select
          options={error === undefined ? choices : [value, ...choices]}
          onChange={onChange}
          {...common}
        />
      )}
      {note !== undefined && (
        <p id={`${id}-note`} className={error === undefined ? "field-note xs" : "field-note xs has-error"}>
          {note}
        </p>
      )}
    </div>
  );
}

/** Lists the evidence behind a result. */
export function Details({
  entries,
}: {
  readonly entries: readonly (readonly [label: string, text: string])[];
}): ReactNode {
  return (
    <dl className="outcome-details">
      {entries.map(([label, text]) => (
        <Fragment key={label + text}>
          <dt>{label}</dt>
          <dd>{text}</dd>
        </Fragment>
      ))}
    </dl>
  );
}
