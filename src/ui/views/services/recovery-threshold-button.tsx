import type { ReactNode } from "react";
import { openExperiment } from "../experiments/open-experiment.ts";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";

/**
 * Opens the search for the highest load at which the system recovers. Hidden when embedded, where there are no other
 * pages.
 */
export function RecoveryThresholdButton(): ReactNode {
  if (isEmbedded) return null;
  return (
    <button
      type="button"
      className="textual"
      title="What is the highest load at which it recovers on its own?"
      onClick={() => openExperiment("threshold")}
    >
      Recovery threshold
    </button>
  );
}
