import { useRead } from "../courses/progress.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";

/** While a mistake is to be found, the page must not tell it: these settings are left out of its forms. */
export const TELLING_SETTINGS = ["cluster.options.bug", "cluster.options.dependencies"];

/** `raft-3` → the name of its run's file, by which saved runs and links are known again. */
export const exerciseFile = (name: string): string => `mistakes/${name}.yaml`;

/** `raft-3` → the name under which answers and progress are kept. */
export const keptName = (name: string): string => `mistake/${name}`;

export const exerciseHash = (name: string): string => `#/mistake/${name}`;

/** The exercise that the run on the page belongs to: `raft-3`; undefined for every other run. */
export function useExerciseName(): string | undefined {
  return useRun((state) => exerciseOf(state.source?.file));
}

const exerciseOf = (file = ""): string | undefined => /^mistakes\/(.+)\.yaml$/.exec(file)?.[1];

/** True as long as the run's mistake is still to be found. */
export function useIsSealed(): boolean {
  const name = useExerciseName();
  return !useRead(({ names }) => name === undefined || names.includes(keptName(name)));
}

/** The same for what is no part of the page's drawing. */
export function isSealedNow(): boolean {
  const name = exerciseOf(runNow().source?.file);
  return name !== undefined && !useRead.getState().names.includes(keptName(name));
}
