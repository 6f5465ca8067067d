import { useState, type ReactNode, type SyntheticEvent } from "react";
import { useIsHidden } from "../../run/state/view-store.ts";
import { anotherSeed, runWithSeed } from "./run-with-seed.ts";
import { Popover } from "../../shared/components/popover.tsx";

/** Shows the seed as a button that opens a form for rerunning the scenario with another seed. */
export function Seed({ seed }: { readonly seed: string }): ReactNode {
  const [error, setError] = useState("");
  const isReadOnly = useIsHidden("changes");
  const run = async (next: string): Promise<void> => setError(await runWithSeed(next, seed));
  const onSubmit = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const field = new FormData(event.currentTarget).get("seed");
    void run(typeof field === "string" ? field.trim() : "");
  };
  if (isReadOnly) return <b>{seed}</b>;
  return (
    <Popover
      trigger={<b>{seed}</b>}
      triggerClass="textual"
      triggerLabel={`Seed ${seed}: change`}
      label="Seed"
      className="seed-form"
    >
      {/* Using the seed as the React `key` remounts the form when the run's seed changes, which resets the text field. */}
      <form key={seed} onSubmit={onSubmit}>
        <label htmlFor="seed-text">Seed: decides every random choice of the run</label>
        <input
          id="seed-text"
          name="seed"
          type="text"
          defaultValue={seed}
          maxLength={200}
          autoComplete="off"
        />
        {error !== "" && (
          <p className="has-error" role="alert">
            {error}
          </p>
        )}
        <p className="seed-buttons actions">
          <button type="submit" className="outline">
            Run with it
          </button>
          <button type="button" className="outline" onClick={() => void run(anotherSeed(seed))}>
            Another seed
          </button>
        </p>
      </form>
    </Popover>
  );
}
