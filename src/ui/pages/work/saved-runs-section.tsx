import { useEffect, useState, type ReactNode } from "react";
import { announce } from "../../shared/components/announcer.tsx";
import {
  MAX_AUTOSAVES,
  deleteStoredRun,
  listStoredRuns,
  putStoredRun,
  type StoredRun,
} from "../../run/saved-runs/stored-runs.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { savedFileName, serializeRunFile } from "../../run/link/run-file.ts";
import { saveText } from "../../shared/browser/save-file.ts";
import { storedRunHash } from "../../shared/navigation/route.ts";
import { loadStoredRun } from "../../run/saved-runs/load-stored-run.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { Problem, TextButton } from "../../shared/components/controls.tsx";
import { NameForm } from "../../shared/components/name-form.tsx";
import { SiteSection } from "../../views/site/site-page.tsx";
import "./saved-runs-section.css";

/** Lists the runs saved in this browser: named runs, and autosaved runs from closed tabs. */
export function SavedRunsSection(): ReactNode {
  const { runs, error, ...actions } = useSavedRunList();
  const named = runs.filter(({ run }) => run.name !== undefined);
  const unsaved = runs.filter(({ run }) => run.name === undefined);
  const list = (title: string, subtitle: string, rows: readonly Row[]): ReactNode => (
    <SiteSection title={title} description={subtitle}>
      <ul className="saved-runs">
        {rows.length === 0 && <li className="quiet">None yet</li>}
        {rows.map((row) => (
          <SavedRunRow key={row.run.id} {...row} {...actions} />
        ))}
      </ul>
    </SiteSection>
  );
  return (
    <>
      <Problem text={error} />
      {list(
        "Drafts",
        `The last ${MAX_AUTOSAVES} runs that you edited are saved here automatically.`,
        unsaved,
      )}
      {list("Saved runs", "Save a run by name under Share.", named)}
    </>
  );
}

/** A row in the list. A deleted run keeps its row while the page is open so that the deletion can be undone. */
interface Row {
  readonly run: StoredRun;
  readonly isDeleted: boolean;
}

function useSavedRunList() {
  const [runs, setRuns] = useState<readonly Row[]>([]);
  const [error, setErrorMessage] = useState<string>();
  useEffect(() => {
    void listStoredRuns().then((stored) => {
      if (stored.ok) setRuns(stored.value.map((run) => ({ run, isDeleted: false })));
      // Ignore storage errors here. They matter only when the user tries to save a run.
    });
  }, []);
  const change = async (
    work: Promise<{ readonly ok: boolean; readonly error?: string }>,
    row: Row,
    announcement: string,
  ): Promise<void> => {
    const done = await work;
    setErrorMessage(done.ok ? undefined : done.error);
    if (!done.ok) return;
    setRuns((all) => all.map((one) => (one.run.id === row.run.id ? row : one)));
    announce(announcement);
  };
  return {
    runs,
    error,
    remove: (run: StoredRun) =>
      change(deleteStoredRun(run.id), { run, isDeleted: true }, `Deleted ${nameOf(run)}`),
    restore: (run: StoredRun) =>
      change(putStoredRun(run), { run, isDeleted: false }, `Restored ${nameOf(run)}`),
    rename: (run: StoredRun, name: string) => {
      if (runs.some((other) => other.run.id !== run.id && !other.isDeleted && other.run.name === name)) {
        setErrorMessage(`A saved run named “${name}” already exists.`);
        return Promise.resolve();
      }
      const renamed = { ...run, name };
      return change(putStoredRun(renamed), { run: renamed, isDeleted: false }, `Renamed to ${name}`);
    },
  };
}

function nameOf({ name, title }: StoredRun): string {
  return name ?? title;
}

type Props = Row & Omit<ReturnType<typeof useSavedRunList>, "runs" | "error">;

/** Renders one saved run with its actions. */
function SavedRunRow({ run, isDeleted, remove, restore, rename }: Props): ReactNode {
  const [isNaming, setNaming] = useState(false);
  const { id, name } = run;
  const shown = nameOf(run);
  const action = (verb: string, onClick: () => void): ReactNode => (
    <TextButton onClick={onClick} aria-label={`${verb} ${shown}`}>
      {verb}
    </TextButton>
  );
  if (isDeleted)
    return (
      <li className="quiet">
        <span>Deleted “{shown}”</span>
        <TextButton onClick={() => void restore(run)}>Undo</TextButton>
      </li>
    );
  return (
    <li>
      {isNaming ? (
        <NameForm
          name={shown}
          maxLength={200}
          className="saved-runs-name"
          onName={(next) => {
            setNaming(false);
            if (next !== undefined) void rename(run, next);
          }}
        />
      ) : (
        <a href={storedRunHash(id)}>
          <b>{shown}</b>
        </a>
      )}
      <span className="second">{formatDetails(run)}</span>
      {!isNaming && (
        <span className="actions">
          {action(name === undefined ? "Save" : "Rename", () => setNaming(true))}
          {action("Download", () => void download(run))}
          {action("Delete", () => void remove(run))}
        </span>
      )}
    </li>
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
  if (!read.ok)
    return notify({ subject: "file", text: `“${nameOf(run)}” cannot be downloaded: ${read.error}` });
  const { state } = read.value;
  saveText(savedFileName(state.run), serializeRunFile(state));
}
