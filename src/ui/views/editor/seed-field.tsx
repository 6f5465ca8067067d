import { Popover } from "radix-ui";
import { useState, type ReactNode, type SyntheticEvent } from "react";
import { useIsHidden } from "../../run/state/view-store.ts";
import { anotherSeed, runWithSeed } from "./run-with-seed.ts";

/** Popover, initially open, for rerunning the scenario with another seed. */
export function SeedField({ seed }: { readonly seed: string }): ReactNode {
  const [isOpen, setOpen] = useState(true);
  const [error, setError] = useState("");
  const isReadOnly = useIsHidden("changes");
  const run = async (next: string): Promise<void> => setError(await runWithSeed(next, seed));
  const onSubmit = (event: SyntheticEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const field = new FormData(event.currentTarget).get("seed");
    void run(typeof field === "string" ? field.trim() : "");
  };
  return (
    <Popover.Root open={isOpen} onOpenChange={setOpen}>
      <Popover.Trigger className="textual" disabled={isReadOnly} aria-label={`Seed ${seed}: change`}>
        <b>{seed}</b>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content className="seed-form popover" sideOffset={4} align="start" aria-label="Seed">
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
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
