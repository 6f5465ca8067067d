import { useState, type FormEvent, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { serializeRunFile, savedFileName } from "../../run/link/run-file.ts";
import { saveFile } from "../../shared/browser/save-file.ts";
import { storedRunHash } from "../../shared/navigation/route.ts";
import type { StoredRun } from "../../run/saved-runs/database.ts";
import { loadStoredRun } from "../../run/saved-runs/load-stored-run.ts";

interface Props {
  readonly run: StoredRun;
  readonly isDeleted: boolean;
  readonly onDelete: () => void;
  readonly onUndo: () => void;
  readonly onRename: (name: string) => void;
}

/** Renders one saved run with its actions. */
export function SavedRunRow({ run, isDeleted, onDelete, onUndo, onRename }: Props): ReactNode {
  const [isNaming, setNaming] = useState(false);
  const { id, name, title } = run;
  const shown = name ?? title;
  if (isDeleted)
    return (
      <li className="quiet">
        <span>Deleted “{shown}”</span>
        <button type="button" className="textual" onClick={onUndo}>
          Undo
        </button>
      </li>
    );
  return (
    <li>
      {isNaming ? (
        <NameForm
          name={shown}
          onName={(next) => {
            setNaming(false);
            if (next !== undefined) onRename(next);
          }}
        />
      ) : (
        <a href={storedRunHash(id)}>
          <b>{shown}</b>
        </a>
      )}
      <span className="second">{formatDetails(run)}</span>
      {!isNaming && (
        <span className="saved-runs-tools">
          <button
            type="button"
            className="textual"
            onClick={() => setNaming(true)}
            aria-label={`${name === undefined ? "Save" : "Rename"} ${shown}`}
          >
            {name === undefined ? "Save" : "Rename"}
          </button>
          <button
            type="button"
            className="textual"
            onClick={() => void download(run)}
            aria-label={`Download ${shown}`}
          >
            Download
          </button>
          <button type="button" className="textual" onClick={onDelete} aria-label={`Delete ${shown}`}>
            Delete
          </button>
        </span>
      )}
    </li>
  );
}

function NameForm({
  name,
  onName,
}: {
  readonly name: string;
  readonly onName: (name: string | undefined) => void;
}): ReactNode {
  const [typed, setTyped] = useState(name);
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    onName(typed.trim());
  };
  return (
    <form className="saved-runs-name" onSubmit={onSubmit}>
      <input
        type="text"
        value={typed}
        maxLength={200}
        aria-label={`Name for ${name}`}
        // The user just opened this field, so it should have focus.
        // oxlint-disable-next-line jsx-a11y/no-autofocus
        autoFocus
        onFocus={(event) => event.currentTarget.select()}
        onChange={(event) => setTyped(event.currentTarget.value)}
        onKeyDown={(event) => event.key === "Escape" && onName(undefined)}
      />
      <button type="submit" className="outline" disabled={typed.trim() === ""}>
        Save
      </button>
      <button type="button" className="textual" onClick={() => onName(undefined)}>
        Cancel
      </button>
    </form>
  );
}

/** Formats a summary such as `First election, at 2.173 s, 3 branches, 21 Nov 2026, 13:40`. */
function formatDetails({ name, title, timeUs, branches, savedMs }: StoredRun): string {
  const when = new Date(savedMs).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
  return [
    ...(name === undefined || name === title ? [] : [title]),
    `at ${formatSeconds(timeUs)} s`,
    ...(branches > 1 ? [`${branches} branches`] : []),
    when,
  ].join(", ");
}

async function download(run: StoredRun): Promise<void> {
  const read = await loadStoredRun(run.id);
  if (!read.ok) return;
  const { state } = read.value;
  saveFile(savedFileName(state.run), new Blob([serializeRunFile(state)], { type: "application/json" }));
}
