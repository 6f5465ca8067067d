import { useState, type ReactNode } from "react";
import { levelsOf, modelNames, parseInitial } from "../../../checkers/index.ts";
import type { Value } from "../../../history/index.ts";
import type { CheckReport, HistoryCheckOptions } from "../../../checkers/report/index.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";

interface Props {
  readonly question: HistoryCheckOptions;
  /**
   * The latest report. Its kind of history (objects or transactions) determines which consistency levels the form
   * offers.
   */
  readonly report: CheckReport | undefined;
  readonly onChange: (question: HistoryCheckOptions) => void;
}

const TIME_LIMITS = [
  [10_000_000, "10 s"],
  [60_000_000, "1 min"],
  [600_000_000, "10 min"],
] as const;

/** Form for the check options. Every change reruns the check. */
export function CheckOptionsForm({ question, report, onChange }: Props): ReactNode {
  const { model = "", level, initial, independent, timeUs } = question;
  const change = (changes: {
    [K in keyof HistoryCheckOptions]?: HistoryCheckOptions[K] | undefined;
  }): void => {
    const entries = Object.entries({ ...question, ...changes }).filter(([, value]) => value !== undefined);
    onChange(Object.fromEntries(entries));
  };
  const guessed = report?.guess === undefined ? "" : `: ${report.model}`;
  const [initialError, setInitialError] = useState<string>();
  const setInitial = (input: HTMLInputElement): void => {
    const parsed = input.value.trim() === "" ? undefined : parseInitial(input.value);
    setInitialError(parsed?.ok === false ? parsed.error.problem : undefined);
    if (parsed?.ok === false) return;
    const value = parsed?.value;
    if (JSON.stringify(value) !== JSON.stringify(initial)) change({ initial: value });
  };
  const isPhone = useIsPhone();
  const form = (
    <form className="question-form" onSubmit={(event) => event.preventDefault()}>
      <label>
        Model
        <select value={model} onChange={(event) => change({ model: event.currentTarget.value || undefined })}>
          <option value="">detected{guessed}</option>
          {modelNames.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <label>
        Levels
        <select value={level ?? "all"} onChange={(event) => change({ level: event.currentTarget.value })}>
          <option value="all">all</option>
          {levelsOf(report?.family ?? "objects").map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <label>
        Initial value
        <input
          // Shows a value that was set outside this field.
          key={JSON.stringify(initial)}
          type="text"
          placeholder="null"
          defaultValue={initial === undefined ? "" : textOf(initial)}
          onBlur={(event) => setInitial(event.currentTarget)}
          onKeyDown={(event) => {
            if (event.key === "Enter") setInitial(event.currentTarget);
          }}
        />
        {initialError !== undefined && <span role="alert">Not applied: {initialError}</span>}
      </label>
      <label>
        Keys
        <select
          value={independent === undefined ? "" : String(independent)}
          onChange={({ currentTarget: { value } }) =>
            change({ independent: value === "" ? undefined : value === "true" })
          }
        >
          <option value="">detected</option>
          <option value="true">values are [key value]</option>
          <option value="false">one object</option>
        </select>
      </label>
      <label>
        Time
        <select
          value={timeUs ?? TIME_LIMITS[1][0]}
          onChange={(event) => change({ timeUs: Number(event.currentTarget.value) })}
        >
          {TIME_LIMITS.map(([us, text]) => (
            <option key={us} value={us}>
              {text}
            </option>
          ))}
        </select>
      </label>
    </form>
  );
  if (!isPhone) return form;
  return (
    <details className="question-folded">
      <summary>
        As {report?.model ?? (model || "guessed")},{" "}
        {level === undefined || level === "all" ? "all levels" : level}
      </summary>
      {form}
    </details>
  );
}

const textOf = (value: Value): string => (typeof value === "string" ? value : JSON.stringify(value));
