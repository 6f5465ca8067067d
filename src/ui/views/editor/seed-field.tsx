import { useState, type ReactNode } from "react";
import { useIsHidden } from "../../run/state/view-store.ts";
import { Popover } from "../../shared/components/popover.tsx";
import { Form, OutlineButton, TextInput } from "../../shared/components/controls.tsx";
import { anotherSeed, runWithSeed } from "./run-with-seed.ts";

/** Shows the seed as a button that opens a form to change it. */
export function Seed({ seed }: { readonly seed: string }): ReactNode {
  const [error, setError] = useState("");
  const isReadOnly = useIsHidden("changes");
  const run = async (next: string): Promise<void> => setError(await runWithSeed(next, seed));
  const onSubmit = (form: HTMLFormElement): void => {
    const field = new FormData(form).get("seed");
    void run(typeof field === "string" ? field.trim() : "");
  };
  if (isReadOnly) return <b>{seed}</b>;
  return (
    <Popover
      label="Seed"
      trigger={<b>{seed}</b>}
      triggerLabel={`Seed ${seed}: change`}
      triggerClass="textual"
    >
      {/* Using the seed as the React `key` remounts the form when the run's seed changes, which resets the text field. */}
      <Form key={seed} className="field" onSubmit={onSubmit}>
        <label className="field">
          Seed: decides every random choice of the run
          <TextInput name="seed" defaultValue={seed} maxLength={200} />
        </label>
        {error !== "" && (
          <p className="has-error" role="alert">
            {error}
          </p>
        )}
        <p className="panel-actions actions">
          <button type="submit" className="outline">
            Run with it
          </button>
          <OutlineButton onClick={() => void run(anotherSeed(seed))}>Another seed</OutlineButton>
        </p>
      </Form>
    </Popover>
  );
}
