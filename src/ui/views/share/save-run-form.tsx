import { useEffect, useState, type FormEvent, type ReactNode } from "react";
import { unusedRunName, storeNamedRun, listStoredRuns } from "../../run/saved-runs/stored-runs.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { historyEntryState } from "../../shared/navigation/url.ts";
import { useRun } from "../../run/state/run-store.ts";

/** Form that saves the run in this browser under a name. */
export function SaveRunForm({ state }: { readonly state: LinkState }): ReactNode {
  const title = useRun((run) => run.info?.title ?? "");
  const [names, setNames] = useState<readonly (string | undefined)[]>([]);
  const [typed, setTyped] = useState<string>();
  const [outcome, setOutcome] = useState<{ readonly saved?: string; readonly error?: string }>({});
  useEffect(() => {
    void listStoredRuns().then((result) => {
      if (result.ok) setNames(result.value.map((run) => run.name));
      else setOutcome({ error: result.error });
    });
  }, []);
  const name = typed ?? unusedRunName(title, names);
  const isTaken = names.includes(name.trim());
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    const wanted = name.trim();
    void storeNamedRun(wanted, state, historyEntryState().unsaved).then((result) => {
      setOutcome(result.ok ? { saved: wanted } : { error: result.error });
      if (result.ok) setNames([...names, wanted]);
      // Pin the name. Otherwise the field would switch to the next unused name after saving.
      setTyped(wanted);
    });
  };
  return (
    <form onSubmit={onSubmit}>
      <p className="share-link">
        <input
          type="text"
          value={name}
          maxLength={200}
          aria-label="Name of the saved run"
          onChange={(event) => {
            setTyped(event.currentTarget.value);
            setOutcome({});
          }}
        />
        <button
          type="submit"
          className="outline"
          disabled={name.trim() === "" || outcome.saved !== undefined}
        >
          {outcome.saved !== undefined ? "Saved" : isTaken ? "Replace" : "Save"}
        </button>
      </p>
      <output className="quiet">
        {outcome.error ??
          (outcome.saved !== undefined
            ? `Saved as “${outcome.saved}”: it is in the gallery, on this device only.`
            : isTaken
              ? "A saved run already has this name and will be replaced."
              : "It will be in the gallery, on this device only.")}
      </output>
    </form>
  );
}
