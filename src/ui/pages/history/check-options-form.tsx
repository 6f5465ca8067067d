import { useState, type ReactNode } from "react";
import { levelsOf, modelNames, parseInitial } from "../../../checkers/index.ts";
import type { Value } from "../../../history/index.ts";
import type { CheckReport, HistoryCheckOptions } from "../../../checkers/report/index.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { Form, Select, TextInput } from "../../shared/components/controls.tsx";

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
  const models = [["", `detected${guessed}`] as const, ...modelNames];
  const levels = ["all", ...levelsOf(report?.family ?? "objects").map(({ name }) => name)];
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
    <Form className="question-form actions">
      <label>
        Model
        <Select value={model} options={models} onChange={(name) => change({ model: name || undefined })} />
      </label>
      <label>
        Levels
        <Select value={level ?? "all"} options={levels} onChange={(name) => change({ level: name })} />
      </label>
      <label>
        Initial value
        <TextInput
          // Shows a value that was set outside this field.
          key={JSON.stringify(initial)}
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
        <Select
          value={String(independent ?? "")}
          onChange={(value) => change({ independent: value === "" ? undefined : value === "true" })}
        >
          <option value="">detected</option>
          <option value="true">values are [key value]</option>
          <option value="false">one object</option>
        </Select>
      </label>
      <label>
        Time
        <Select
          value={timeUs ?? TIME_LIMITS[1][0]}
          options={TIME_LIMITS}
          onChange={(us) => change({ timeUs: Number(us) })}
        />
      </label>
    </Form>
  );
  if (!isPhone) return form;
  return (
    <details className="question-folded second">
      <summary>
        As {report?.model ?? (model || "guessed")},{" "}
        {level === undefined || level === "all" ? "all levels" : level}
      </summary>
      {form}
    </details>
  );
}

const textOf = (value: Value): string => (typeof value === "string" ? value : JSON.stringify(value));
