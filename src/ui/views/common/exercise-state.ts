import { useCompletedLessons } from "../courses/course-storage.ts";
import { scenarioName } from "../../shared/catalog/scenarios.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";

/** Settings that would give away the bug in a find-the-bug exercise. Forms omit them until the exercise is solved. */
export const REVEALING_SETTINGS = [
  "cluster.options.bug",
  "cluster.options.dependencies",
  "services.db.shards.bug",
];

/** Returns the file name of an exercise's run, which identifies the exercise in saved runs and links. */
export const exerciseFile = (name: string): string => `mistakes/${name}.yaml`;

/**
 * Returns the storage key for an exercise's answers and progress. Do not change the prefix, because existing stored
 * progress uses it.
 */
export const exerciseStorageKey = (name: string): string => `mistake/${name}`;

export const exerciseHash = (name: string): string => `#/exercise/${name}`;

/** Returns the name of the current run's exercise, such as `raft-3`, or undefined if the run is not an exercise. */
export function useExerciseName(): string | undefined {
  return useRun((state) => exerciseOf(state.source?.file));
}

const exerciseOf = (file = ""): string | undefined => /^mistakes\/(.+)\.yaml$/.exec(file)?.[1];

/** Returns whether a file is a lesson or an exercise of the app, as opposed to the user's own. */
export const isBuiltIn = (file: string): boolean => (scenarioName(file) ?? exerciseOf(file)) !== undefined;

/** Returns whether the current run is an unsolved exercise. */
export function useIsUnsolvedExercise(): boolean {
  const name = useExerciseName();
  return !useCompletedLessons(({ names }) => name === undefined || names.includes(exerciseStorageKey(name)));
}

/** Equivalent of `useIsUnsolvedExercise` for code outside React components. */
export function isUnsolvedExercise(): boolean {
  const name = exerciseOf(runNow().source?.file);
  return name !== undefined && !useCompletedLessons.getState().names.includes(exerciseStorageKey(name));
}
