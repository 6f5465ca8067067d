import { useState, type ReactNode } from "react";
import { hasLoad } from "../../../session/index.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { PlaybackBar } from "../playback/playback-bar.tsx";
import { CompareBranches } from "./compare-branches.tsx";
import { CompareHead } from "./compare-parts.tsx";
import { Mitigations } from "./mitigations.tsx";
import { compareWith, showBranch } from "../../run/engine/run-controller.ts";
import "./compare-tab.css";

/** Compares two branches if the user has chosen them, and otherwise the mitigations of a system under load. */
export function CompareTab(): ReactNode {
  const isComparing = useCompared((state) => state.info !== undefined);
  // While the branch changes, the mitigations of the branch that is being left must not start.
  const [isSwitching, setSwitching] = useState(false);
  const showAlone = (branch: number): void => {
    setSwitching(true);
    compareWith(undefined);
    void showBranch(branch).then(() => setSwitching(false));
  };
  return (
    <div className="center">
      <main className="compare-tab">
        {isComparing ? <CompareBranches onBack={showAlone} /> : !isSwitching && <SingleRun />}
      </main>
      {isComparing && <PlaybackBar compact />}
    </div>
  );
}

function SingleRun(): ReactNode {
  const info = useRun((state) => state.info);
  const report = useRun((state) => state.report);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  if (info === undefined) return null;
  // Services under load have a diagnosis, so their mitigations need not wait for the report, which can take long.
  const isPending = hasLoad(info) && report === undefined;
  if (isPending && !hasServices) return <CompareHead headline="Simulating the baseline…" />;
  if (!isPending && report?.diagnosis === undefined)
    return (
      <CompareHead headline="Compare this run with a variant">
        A variant is another branch, scenario, seed or parameter value. Both runs share one playhead.
      </CompareHead>
    );
  return <Mitigations info={info} />;
}
