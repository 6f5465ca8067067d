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
