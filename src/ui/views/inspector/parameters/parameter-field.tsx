import { useId, useState, type ReactNode } from "react";
import type { InputError } from "../../../../base/index.ts";
import { formatProblem } from "../../editor/format-problem.ts";
import { edit } from "../../../run/engine/run-edits.ts";
import { openExperiment } from "../../experiments/open-experiment.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { Select, TextButton, TextInput, ToolButton } from "../../../shared/components/controls.tsx";
import { useIsHidden, useView } from "../../../run/state/view-store.ts";
import { isEmbedded } from "../../../shared/navigation/is-embedded.ts";
import { listChoices } from "./parameter-choices.ts";
import { sliderOf } from "./parameter-scale.ts";
import { MAX_INLINE_CHARS, useTextField } from "./use-text-field.ts";

/** An adjustable value: a declared parameter or any other scenario setting. */
export interface Setting {
  readonly label: string;
  /** Parameter name or path within the scenario. */
  readonly path: string;
  readonly value: string;
  /** The value when the scenario was opened. */
  readonly initialValue: string;
  readonly range?: readonly [low: string, high: string] | undefined;
  readonly choices?: readonly string[] | undefined;
  /** Description from the schema. */
  readonly description?: string | undefined;
  /** Example value, shown while the setting is unset. */
  readonly example?: string | undefined;
}

interface Props {
  readonly setting: Setting;
  /** Removes a setting from the scenario when its field is cleared. */
  readonly unset?: (path: string) => Promise<readonly InputError[]>;
}

/**
 * Edits a setting. A slider previews the value while dragged and applies it on release, which reruns the simulation to
 * the same time.
 */
export function ParameterField({ setting, unset }: Props): ReactNode {
  const { label, path, value, initialValue } = setting;
  const [errors, setErrors] = useState<readonly InputError[]>([]);
  const id = useId();
  const isClassMode = useView((state) => state.hide !== undefined);
  const isReadOnly = useIsHidden("changes");
  const commit = async (next: string): Promise<void> => {
    if (next === value) return setErrors([]);
    const validationErrors = await (next === "" && unset !== undefined
      ? unset(path)
      : edit({ do: "set", path, value: next }, false));
    setErrors(validationErrors);
    if (validationErrors.length === 0)
      announce(`${label} changed from ${value} to ${next || "its default"}: new run, same playhead time`);
  };
  const props = { id, setting, disabled: isReadOnly, commit: (next: string) => void commit(next) };
  return (
    <div className="parameter">
      <Control {...props} />
      {!isEmbedded && !isClassMode && (
        <ToolButton
          className="parameter-vary"
          aria-label={`Vary ${label}`}
          title={`What does ${label} change? Runs over many values and seeds`}
          onClick={() => openExperiment("sweep", path)}
        >
          vary
        </ToolButton>
      )}
      {errors[0] !== undefined && (
        <p id={`${id}-refused`} className="parameter-error has-error xs" role="alert">
          {formatProblem(errors[0])}
        </p>
      )}
      {initialValue !== value && (
        <p className="parameter-change row quiet">
          was <b className="second">{initialValue === "" ? "not set" : initialValue}</b>
          {(initialValue !== "" || unset !== undefined) && !isReadOnly && (
            <TextButton
              aria-label={`Back to ${initialValue || "not set"}: ${label}`}
              onClick={() => void commit(initialValue)}
            >
              Back
            </TextButton>
          )}
        </p>
      )}
    </div>
  );
}

interface ControlProps {
  readonly id: string;
  readonly setting: Setting;
  readonly disabled: boolean;
  readonly commit: (next: string) => void;
}

/** Choices are shown as radio buttons if they fit within these limits on count and total length. */
const MAX_RADIOS = 3;
const MAX_RADIO_CHARS = 12;

function Control(props: ControlProps): ReactNode {
  const { id, setting, disabled, commit } = props;
  const { choices, label, description, value } = setting;
  const options = listChoices(choices ?? [], value);
  if (choices !== undefined && choices.length <= MAX_RADIOS && choices.join("").length <= MAX_RADIO_CHARS)
    return (
      <fieldset className="parameter-radios" disabled={disabled}>
        <legend title={description}>{label}</legend>
        <div>
          {options.map(({ value: choice, text }) => (
            <label key={choice}>
              <input type="radio" name={id} checked={choice === value} onChange={() => commit(choice)} />
              {text}
            </label>
          ))}
        </div>
      </fieldset>
    );
  return (
    <>
      <label htmlFor={id} title={description}>
        {label}
      </label>
      {choices === undefined ? (
        <QuantityControl {...props} />
      ) : (
        <Select
          {...{ id, disabled, value }}
          options={options.map((one) => [one.value, one.text])}
          onChange={commit}
        />
      )}
    </>
  );
}

function QuantityControl({ id, setting, disabled, commit }: ControlProps): ReactNode {
  const { label, value, example } = setting;
  const { text, setText, flush, input } = useTextField(value, commit);
  const slider = sliderOf(setting);
  return (
    <>
      {slider !== undefined && (
        <input
          type="range"
          disabled={disabled}
          aria-label={`${label}: slide`}
          aria-valuetext={text}
          max={slider.steps}
          value={slider.toStep(text)}
          onChange={(event) => setText(slider.fromStep(event.currentTarget.valueAsNumber))}
          onPointerUp={flush}
          onKeyUp={flush}
          onBlur={flush}
        />
      )}
      <TextInput
        {...{ ...input, id, disabled }}
        className={slider !== undefined ? "" : value.length > MAX_INLINE_CHARS ? "long" : "wide"}
        placeholder={example && `such as ${example}`}
        aria-describedby={`${id}-refused`}
      />
    </>
  );
}
