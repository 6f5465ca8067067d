import { useId, useState, type ReactNode } from "react";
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

/** A longer value gets a line of its own. */
const MAX_INLINE_CHARS = 13;

/** Text field for a scenario value. Commits on blur or Enter. */
export function ValueField({
  label,
  value,
  defaultValue,
  choices,
  description,
  commit,
  children,
}: Props): ReactNode {
  const id = useId();
  const [typed, setTyped] = useState({ value, text: value });
  // Discard the draft when the scenario's value changes.
  if (typed.value !== value) setTyped({ value, text: value });
  const send = (): void => {
    const text = typed.text.trim();
    if (text !== value) commit(text);
  };
  return (
    <div
      className={
        (value || (defaultValue ?? "")).length > MAX_INLINE_CHARS ? "build-field long" : "build-field"
      }
    >
      <label htmlFor={id} title={description}>
        {label}
      </label>
      <TextInput
        id={id}
        value={typed.text}
        placeholder={defaultValue}
        suggestions={choices}
        onChange={(text) => setTyped({ value, text })}
        onBlur={send}
        onKeyDown={(event) => {
          if (event.key === "Enter") send();
          if (event.key === "Escape") setTyped({ value, text: value });
        }}
      />
      {children}
    </div>
  );
}
