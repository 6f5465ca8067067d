import { useEffect, useState, type ReactNode } from "react";
import { announce } from "../../shared/components/announcer.tsx";
import { deleteStoredRun, listStoredRuns, putStoredRun } from "../../run/saved-runs/stored-runs.ts";
import type { StoredRun } from "../../run/saved-runs/database.ts";
import { SavedRunRow } from "./saved-run-row.tsx";
import "./saved-runs-section.css";

/** Lists the runs saved in this browser: named runs, and autosaved runs from closed tabs. Hidden if there are none. */
export function KeptSection(): ReactNode {
  const { runs, error, remove, rename, restore } = useSavedRunList();
  const named = runs.filter(({ run }) => run.name !== undefined);
  const unsaved = runs.filter(({ run }) => run.name === undefined);
  if (runs.length === 0 && error === undefined) return null;
  const list = (title: string, subtitle: string, rows: readonly Row[]): ReactNode =>
    rows.length === 0 ? null : (
      <section className="topic saved-runs" aria-label={title}>
        <header>
          <h2>{title}</h2>
          <p>{subtitle}</p>
        </header>
        <ul>
          {rows.map(({ run, isDeleted }) => (
            <SavedRunRow
              key={run.id}
              run={run}
              isDeleted={isDeleted}
              onDelete={() => void remove(run)}
              onUndo={() => void restore(run)}
              onRename={(name) => void rename(run, name)}
            />
          ))}
        </ul>
      </section>
    );
  return (
    <>
      {error !== undefined && (
        <p className="saved-runs-error" role="alert">
          {error}
        </p>
      )}
      {list("Continue where you left off", "Edited, but not saved under a name", unsaved)}
      {list("Saved on this device", "In this browser only", named)}
    </>
  );
}

/** A row in the list. A deleted run keeps its row while the page is open so that the deletion can be undone. */
interface Row {
  readonly run: StoredRun;
  readonly isDeleted: boolean;
}

interface SavedRunList {
  readonly runs: readonly Row[];
  readonly error: string | undefined;
  remove(run: StoredRun): Promise<void>;
  restore(run: StoredRun): Promise<void>;
  rename(run: StoredRun, name: string): Promise<void>;
}

function useSavedRunList(): SavedRunList {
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
    remove: (run) => change(deleteStoredRun(run.id), { run, isDeleted: true }, `Deleted ${nameOf(run)}`),
    restore: (run) => change(putStoredRun(run), { run, isDeleted: false }, `Restored ${nameOf(run)}`),
    rename: (run, name) => {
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
