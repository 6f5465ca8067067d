import type { ReactNode } from "react";
import { formatDuration } from "../../../../base/index.ts";
import { fixedDurationUs, type SweepFormInfo } from "../../../../experiments/index.ts";
import type { Settings } from "../../../shared/navigation/route.ts";

interface Props {
  readonly document: Pick<SweepFormInfo, "params" | "untilUs">;
  readonly vary: Settings;
}

/** States the duration of an experiment's runs, unless it is one of the varied settings. */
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
