import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { useRun } from "../../run/state/run-store.ts";
import { describeUserChanges } from "./user-changes.ts";

/** Returns descriptions of the user's changes to the run. */
export function useUserChanges(): readonly string[] {
  const info = useRun((state) => state.info);
  return info === undefined ? [] : describeUserChanges(info, currentRunOrigin().entry?.seed);
}
