import { useState, type ReactNode } from "react";
import { Form, TextButton, TextInput } from "./controls.tsx";

interface Props {
  readonly name: string;
  readonly maxLength: number;
  readonly className: string;
  /** Receives the new name, or undefined if the user cancels. */
  readonly onName: (name: string | undefined) => void;
}

/** Renames an item of a list in place. */
export function NameForm({ name, maxLength, className, onName }: Props): ReactNode {
  const [typed, setTyped] = useState(name);
  return (
    <Form className={`${className} row`} onSubmit={() => onName(typed.trim())}>
      <TextInput
        value={typed}
        maxLength={maxLength}
        aria-label={`Name of ${name}`}
        // The user just opened this field, so it should have focus.
        // oxlint-disable-next-line jsx-a11y/no-autofocus
        autoFocus
        onFocus={(event) => event.currentTarget.select()}
        onChange={setTyped}
        onKeyDown={(event) => {
          if (event.key !== "Escape") return;
          event.stopPropagation();
          onName(undefined);
        }}
      />
      <button type="submit" className="outline" disabled={typed.trim() === ""}>
        Save
      </button>
      <TextButton onClick={() => onName(undefined)}>Cancel</TextButton>
    </Form>
  );
}
