import { useId, type ReactNode } from "react";
import type { Result } from "../../../../base/index.ts";
import type { Param } from "../../../../scenario/index.ts";
import { formatInteger } from "../../../shared/format/time.ts";
import { TextInput, ToolButton } from "../../../shared/components/controls.tsx";
import { shortValue } from "../measure.ts";
import {
  changeForm,
  initialParamValues,
  fromValuesForm,
  toValuesForm,
  type ValuesForm,
} from "./values-form.ts";
import { findParam } from "../../../../scenario/migrate/v1-params.ts";

interface Props {
  /** A parameter name or a path in the scenario. */
  readonly name: string;
  readonly text: string;
  readonly values: Result<readonly string[], string>;
  /**
   * Whether the sweep samples values at random or quasi-random points. If so, a series such as `linear(1..10, 5)` means
   * any value from 1 to 10.
   */
  readonly isSampled: boolean;
  readonly params: readonly Param[];
  /** ID of the `datalist` of suggested names. */
  readonly datalistId: string;
  readonly onChange: (entry: readonly [name: string, text: string]) => void;
  readonly onRemove: () => void;
}

const ENDS = ["low", "high"] as const;
const KINDS = [
  ["list", "List"],
  ["linear", "Linear steps"],
  ["log", "Log steps"],
] as const;

/** Edits one varied parameter and its values. */
export function VaryField({
  name,
  text,
  values,
  isSampled,
  params,
  datalistId,
  onChange,
  onRemove,
}: Props): ReactNode {
  const id = useId();
  const form = toValuesForm(text);
  const param = findParam(params, name);
  const write = (next: ValuesForm): void => onChange([name, fromValuesForm(next)]);
  const rename = (next: string): void => {
    const chosen = params.find((one) => one.name === next);
    onChange([next, chosen === undefined || chosen === param ? text : initialParamValues(chosen)]);
  };
  return (
    <fieldset className="vary-field" aria-describedby={`${id}-values`}>
      <legend className={param?.label === undefined ? "visually-hidden" : "vary-label"}>
        {param?.label ?? (name === "" ? "A setting" : name)}
      </legend>
      <p className="vary-name row">
        <TextInput
          aria-label="Setting"
          list={datalistId}
          placeholder="a parameter or a path"
          value={name}
          onChange={rename}
        />
        <ToolButton aria-label={`Do not vary ${name}`} onClick={onRemove}>
          ×
        </ToolButton>
      </p>
      <p className="vary-kinds actions">
        {KINDS.map(([kind, word]) => (
          <label key={kind}>
            <input
              type="radio"
              name={id}
              checked={form.kind === kind}
              onChange={() => write(changeForm(form, kind, values.ok ? values.value : []))}
            />
            {word}
          </label>
        ))}
      </p>
      {form.kind === "list" ? (
        <TextInput
          aria-label={`Values of ${name}`}
          placeholder="0, 0.1, 0.2"
          value={form.text}
          onChange={(list) => write({ kind: "list", text: list })}
        />
      ) : (
        <p className="vary-series row">
          {(isSampled ? ENDS : [...ENDS, "count" as const]).map((part) => (
            <label key={part}>
              {{ low: "from", high: "to", count: "values" }[part]}
              <TextInput
                inputMode={part === "count" ? "numeric" : "text"}
                value={form[part]}
                onChange={(value) => write({ ...form, [part]: value })}
              />
            </label>
          ))}
        </p>
      )}
      <p id={`${id}-values`} className={values.ok ? "field-note xs" : "field-note xs has-error"}>
        {values.ok
          ? isSampled && form.kind !== "list"
            ? "Any value in the range"
            : formatValuesSummary(values.value, form.kind)
          : formatFieldError(values.error, form)}
      </p>
    </fieldset>
  );
}

/** Formats a validation error. An incomplete form gets a prompt instead. */
function formatFieldError(error: string, form: ValuesForm): string {
  if (form.kind === "list" && form.text.trim() === "") return "Which values?";
  const isIncomplete =
    form.kind !== "list" && [form.low, form.high, form.count].some((part) => part.trim() === "");
  return isIncomplete ? "Enter the range and the number of values." : error;
}

const MAX_LISTED_VALUES = 6;

/**
 * Summarizes a parameter's values. If the user typed them as a list, returns only their count. If they were generated
 * from a range in linear or logarithmic steps, returns the values, abbreviated if there are many.
 */
function formatValuesSummary(values: readonly string[], kind: ValuesForm["kind"]): string {
  if (kind === "list") return values.length === 1 ? "1 value" : `${formatInteger(values.length)} values`;
  const short = values.length <= MAX_LISTED_VALUES ? values : values.slice(0, 3);
  const named = short.map(shortValue).join(", ");
  return short === values ? named : `${named} … ${shortValue(values.at(-1)!)}`;
}
