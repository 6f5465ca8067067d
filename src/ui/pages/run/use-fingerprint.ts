import { useRun } from "../../run/state/run-store.ts";

/** Returns the run's fingerprint, or the reason it is unavailable. */
export function useFingerprint(): { readonly text: string; readonly isKnown: boolean } {
  const fingerprint = useRun((state) => state.fingerprint);
  const isStopped = useRun((state) => state.budget !== undefined);
  if (fingerprint !== undefined) return { text: fingerprint, isKnown: true };
  return { text: isStopped ? "none, run not finished" : "computing", isKnown: false };
}
