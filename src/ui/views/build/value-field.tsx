import { useId, type ReactNode } from "react";
import { MAX_INLINE_CHARS, useTextField } from "../inspector/parameters/use-text-field.ts";
import { TextInput } from "../../shared/components/controls.tsx";

interface Props {
  readonly label: string;
  readonly value: string;
  /** Default that applies if the scenario omits the value. */
  readonly defaultValue?: string;
  /** Autocomplete suggestions. */
  readonly choices?: readonly string[];
  readonly description?: string | undefined;
  readonly commit: (text: string) => void;
  /** Buttons to show after the field. */
  readonly children?: ReactNode;
}

/** Text field for a scenario value. Commits on blur or Enter. */
export function ValueField(props: Props): ReactNode {
  const { label, value, defaultValue = "", choices, description, commit, children } = props;
  const id = useId();
  const { input } = useTextField(value, (text) => text !== value && commit(text));
  return (
    <div className={(value || defaultValue).length > MAX_INLINE_CHARS ? "build-field long" : "build-field"}>
      <label htmlFor={id} title={description}>
        {label}
      </label>
      <TextInput {...input} id={id} placeholder={defaultValue} suggestions={choices} />
      {children}
    </div>
  );
}

/** Field for a condition, which wraps onto as many lines as it needs. Commits on blur or Enter. */
export function ConditionField({ label, value, commit, children }: Props): ReactNode {
  const id = useId();
  const { text, setText, flush } = useTextField(value, (next) => next !== value && commit(next));
  return (
    <div className="build-field build-condition">
      <label htmlFor={id}>{label}</label>
      {children}
      <textarea
        id={id}
        value={text}
        spellCheck={false}
        aria-describedby={`${id}-hint`}
        onChange={(event) => setText(event.currentTarget.value)}
        onBlur={flush}
        onKeyDown={(event) => {
          if (event.key === "Escape") setText(value);
          if (event.key !== "Enter") return;
          event.preventDefault();
          flush();
        }}
      />
      <p id={`${id}-hint`} className="quiet">
        A comparison, such as <code>metric(latency p99) &gt; 500ms</code> or <code>up(db) == 0</code>.{" "}
        <a href="#/docs/controllers/conditions" target="_blank">
          All conditions
        </a>
      </p>
    </div>
  );
}
