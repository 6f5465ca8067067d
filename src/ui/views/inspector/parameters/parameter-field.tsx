import { useId, useState, type ReactNode } from "react";
import type { InputError } from "../../../../base/index.ts";
import { edit } from "../../../run/engine/run-controller.ts";
import { openExperiment } from "../../experiments/open-experiment.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { useIsHidden } from "../../../run/state/view-store.ts";
import { listChoices } from "./parameter-choices.ts";
import { sliderOf, type ParameterSlider } from "./parameter-scale.ts";
import { isEmbedded } from "../../../shared/navigation/is-embedded.ts";
import { Select, TextButton, TextInput, ToolButton } from "../../../shared/components/controls.tsx";

/** An adjustable value: a declared parameter or any other scenario setting. */
export interface Setting {
  readonly label: string;
  /** Parameter name or path within the scenario. */
  readonly path: string;
  readonly value: string;
  /** The value when the scenario was opened. */
  readonly initialValue: string;
  readonly range?: readonly [low: string, high: string];
  readonly choices?: readonly string[];
  /** Description from the schema. */
  readonly description?: string;
  /** Example value, shown while the setting is unset. */
  readonly example?: string;
}

/**
 * Edits a setting. A slider previews the value while dragged and applies it on release, which reruns the simulation to
 * the same time.
 */
export function ParameterField({ setting }: { readonly setting: Setting }): ReactNode {
  const { label, path, value, initialValue } = setting;
  const [errors, setErrors] = useState<readonly InputError[]>([]);
  const id = useId();
  const isReadOnly = useIsHidden("changes");
  const commit = async (next: string): Promise<void> => {
    if (next === value) return setErrors([]);
    const validationErrors = await edit({ do: "set", path, value: next }, false);
    setErrors(validationErrors);
    if (validationErrors.length === 0)
      announce(`${label} changed from ${value} to ${next}: new run, same playhead time`);
  };
  const props = { id, setting, disabled: isReadOnly, commit: (next: string) => void commit(next) };
  return (
    <div className="parameter">
      <Control {...props} />
      {!isEmbedded && (
        <ToolButton
          className="parameter-vary"
          aria-label={`Vary ${label}`}
          title={`What does ${label} change? Runs over many values and seeds`}
          onClick={() => openExperiment("sweep", path)}
        >
          vary
        </ToolButton>
      )}
      {errors.length > 0 && <ValidationError id={`${id}-refused`} error={errors[0]!} />}
      {initialValue !== value && (
        <p className="parameter-change row quiet">
          was <b>{initialValue === "" ? "not set" : initialValue}</b>
          {initialValue !== "" && !isReadOnly && (
            <TextButton
              aria-label={`Back to ${initialValue}: ${label}`}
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
  const { choices, label, description } = setting;
  if (choices === undefined) return <QuantityControl {...props} />;
  const isShort = choices.length <= MAX_RADIOS && choices.join("").length <= MAX_RADIO_CHARS;
  if (isShort) return <Radios {...props} />;
  return (
    <>
      <label htmlFor={id} title={description}>
        {label}
      </label>
      <Select
        {...{ id, disabled }}
        value={setting.value}
        options={listChoices(choices, setting.value).map(({ value, text }) => [value, text])}
        onChange={commit}
      />
    </>
  );
}

function Radios({
  id,
  setting: { label, description, value, choices },
  disabled,
  commit,
}: ControlProps): ReactNode {
  return (
    <fieldset className="parameter-radios" disabled={disabled}>
      <legend title={description}>{label}</legend>
      <div>
        {listChoices(choices ?? [], value).map(({ value: choice, text }) => (
          <label key={choice}>
            <input type="radio" name={id} checked={choice === value} onChange={() => commit(choice)} />
            {text}
          </label>
        ))}
      </div>
    </fieldset>
  );
}

/** A longer value gets a line of its own. */
const MAX_INLINE_CHARS = 13;

function QuantityControl({ id, setting, disabled, commit }: ControlProps): ReactNode {
  const { label, value, description, example } = setting;
  const [text, setText] = useDraftText(value);
  const slider = sliderOf(setting);
  return (
    <>
      <label htmlFor={id} title={description}>
        {label}
      </label>
      {slider !== undefined && (
        <Slider
          disabled={disabled}
          label={label}
          slider={slider}
          text={text}
          onSlide={setText}
          onRelease={() => commit(text)}
        />
      )}
      <TextInput
        id={id}
        disabled={disabled}
        className={slider !== undefined ? "" : value.length > MAX_INLINE_CHARS ? "long" : "wide"}
        value={text}
        placeholder={example === undefined ? undefined : `such as ${example}`}
        aria-describedby={`${id}-refused`}
        onChange={setText}
        onBlur={() => commit(text)}
        onKeyDown={(event) => {
          if (event.key === "Enter") commit(text);
          if (event.key === "Escape") setText(value);
        }}
      />
    </>
  );
}

/** Holds the text being typed, and resets it when `value` changes. */
function useDraftText(value: string): [string, (text: string) => void] {
  const [state, setState] = useState({ value, text: value });
  if (state.value !== value) setState({ value, text: value });
  return [state.value === value ? state.text : value, (text) => setState({ value, text })];
}

interface SliderProps {
  readonly label: string;
  readonly slider: ParameterSlider;
  readonly text: string;
  readonly disabled: boolean;
  readonly onSlide: (text: string) => void;
  readonly onRelease: () => void;
}

function Slider({ label, slider, text, disabled, onSlide, onRelease }: SliderProps): ReactNode {
  return (
    <input
      type="range"
      disabled={disabled}
      aria-label={`${label}: slide`}
      aria-valuetext={text}
      min={0}
      max={slider.steps}
      value={slider.toStep(text)}
      onChange={(event) => onSlide(slider.fromStep(event.currentTarget.valueAsNumber))}
      onPointerUp={onRelease}
      onKeyUp={onRelease}
    />
  );
}

/** Explains why a value was rejected. The run is left unchanged. */
function ValidationError({ id, error }: { readonly id: string; readonly error: InputError }): ReactNode {
  const { problem, nearest, accepted = [] } = error;
  return (
    <p id={id} className="parameter-error xs" role="alert">
      {problem}
      {nearest === undefined ? "" : `; did you mean ${nearest}?`}
      {nearest === undefined && accepted.length > 0 && <span> {accepted.slice(0, 4).join(", ")}</span>}
    </p>
  );
}
