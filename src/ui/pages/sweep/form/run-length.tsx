import type { ReactNode } from "react";
import { formatDuration } from "../../../../base/index.ts";
import { fixedDurationUs, type SweepFormInfo } from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";

interface Props {
  readonly document: Pick<SweepFormInfo, "params" | "untilUs">;
  readonly vary: Settings;
}

/** Shows the simulated duration of each run, unless the experiment varies the duration. */
export function RunLength({ document, vary }: Props): ReactNode {
  const untilUs = fixedDurationUs(
    document,
    vary.map(([name]) => name),
  );
  if (untilUs === undefined) return null;
  return (
    <p className="quiet">
      Covers runs of {formatDuration(untilUs)}, including any warm-up. Longer runs can differ.
    </p>
  );
}
