import { currentRunOrigin } from "../../run/link/opened.ts";
import { useRun } from "../../run/state/run-store.ts";
import { describeUserChanges } from "./changed-things.ts";

/** Returns descriptions of the user's changes to the run. */
export function useUserChanges(): readonly string[] {
  const info = useRun((state) => state.info);
  return info === undefined ? [] : describeUserChanges(info, currentRunOrigin().entry?.seed);
}
