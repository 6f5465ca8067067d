import { openingNow } from "../../run/link/opened.ts";
import { useRun } from "../../run/state/run-store.ts";
import { changedThings } from "./changed-things.ts";

/** Returns descriptions of the user's changes to the run. */
export function useChanged(): readonly string[] {
  const info = useRun((state) => state.info);
  return info === undefined ? [] : changedThings(info, openingNow().entry?.seed);
}
