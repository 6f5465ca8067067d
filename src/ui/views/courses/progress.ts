import { createPersistedStore } from "../../shared/browser/persisted-store.ts";

/** Names of the lessons that the user has completed. */
export const useCompletedLessons = createPersistedStore<{ readonly names: readonly string[] }>(
  "lightcone-read",
  { names: [] },
);

export function markLessonCompleted(name: string): void {
  const { names } = useCompletedLessons.getState();
  if (!names.includes(name)) useCompletedLessons.setState({ names: [...names, name] });
}
