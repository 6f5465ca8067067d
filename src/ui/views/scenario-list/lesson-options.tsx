import type { ReactNode } from "react";
import { DEFAULT_SAVED_VIEW } from "../../run/link/link-state.ts";
import { linkHash } from "../../run/link/write-link.ts";
import { listStoredRuns, type StoredRun } from "../../run/saved-runs/stored-runs.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { galleryText } from "../../shared/catalog/scenarios.ts";
import { Options } from "../../shared/components/controls.tsx";
import { ScenarioOptions } from "./scenario-options.tsx";

/** A lesson that the user wrote or edited, with the URL fragment that opens it. */
type OwnLesson = StoredRun & { readonly hash: string };

/** Returns the user's lessons, newest first. Each link starts the lesson and also works on other devices. */
export const useOwnLessons = (): readonly OwnLesson[] => useAsync("", loadOwnLessons) ?? [];

async function loadOwnLessons(): Promise<OwnLesson[]> {
  const stored = await listStoredRuns();
  const view = { ...DEFAULT_SAVED_VIEW, workspace: "lesson" } as const;
  const position = { timeUs: 0, selection: { kind: "none" }, view } as const;
  const lessons: OwnLesson[] = [];
  for (const { lessonRun: run, ...one } of stored.ok ? stored.value : []) {
    if (run === undefined) continue;
    const hash = await linkHash({ ...one.state, run, position }, await galleryText(run.file));
    if (lessons.every((other) => other.hash !== hash))
      lessons.push({ ...one, hash, title: one.name ?? one.title });
  }
  return lessons;
}

/** Renders the user's lessons, whose values are URL fragments, and then the gallery's, whose values are names. */
export function LessonOptions({ own }: { readonly own: readonly OwnLesson[] }): ReactNode {
  const date = new Intl.DateTimeFormat("en-US", { dateStyle: "medium", timeStyle: "short" });
  return (
    <>
      {own.length > 0 && (
        <optgroup label="Your lessons">
          <Options options={own.map((one) => [one.hash, `${one.title} (${date.format(one.savedMs)})`])} />
        </optgroup>
      )}
      <ScenarioOptions />
    </>
  );
}
