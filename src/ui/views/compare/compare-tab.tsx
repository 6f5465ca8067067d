import { useMemo, useState, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { differingSettings, hasLoad, overlayRuns } from "../../../session/index.ts";
import { useView } from "../../run/state/view-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { PlaybackBar } from "../playback/playback-bar.tsx";
import { CompareHead, Overlay } from "./compare-parts.tsx";
import { Mitigations } from "./mitigations.tsx";
import { compareWith, showBranch } from "../../run/engine/run-controller.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { CompareTable, CompareVerdicts, useComparedNames } from "./compare-panels.tsx";
import { CompareTopology } from "./compare-topology.tsx";
import { hasMitigations } from "./mitigation-store.ts";
import { CompareDiagram } from "./compare-diagram.tsx";
import "./compare-tab.css";

// An applied mitigation is compared with its baseline only in this tab. The other tabs show the mitigated system.
useView.subscribe(({ workspace }, before) => {
  if (before.workspace !== "compare" || workspace === "compare") return;
  const { info } = runNow();
  const { edits, parent } = info?.branches.find(({ id }) => id === info.branch) ?? {};
  if (edits?.includes("variant") && parent === useCompared.getState().info?.branch) compareWith(undefined);
});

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
    <div className="center pane">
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

const MAX_LABEL_LENGTH = 24;

/** Compares the open branch (A) with another (B): their outcomes, their load, and then their topologies and events. */
function CompareBranches({ onBack }: { readonly onBack: (branch: number) => void }): ReactNode {
  const runs = [useRun((state) => state), useCompared()] as const;
  const [hasDiagram, setHasDiagram] = useState(false);
  const names = useComparedNames();
  const a = useRun((state) => state.info);
  const b = useCompared((state) => state.info);
  const differences = useMemo(() => (a && b ? differingSettings(a, b) : []), [a, b]);
  const labels = names.some(({ length }) => length > MAX_LABEL_LENGTH) ? ["Run A", "Run B"] : names;
  const sides = runs.flatMap(({ info, data, ...run }, side) =>
    info === undefined || data === undefined ? [] : { ...run, info, data, label: labels[side]! },
  );
  const overlay = sides.length < 2 ? undefined : overlayRuns(sides);
  const ranked = runs.findLast(({ info }) => info !== undefined && hasMitigations(info))?.info;
  const hasEvents = runs.every(({ info }) => info?.isCounted !== true);
  return (
    <>
      <CompareHead
        headline={headlineOf(runs, names)}
        actions={
          ranked && <OutlineButton onClick={() => onBack(ranked.branch)}>Back to mitigations</OutlineButton>
        }
      />
      {overlay !== undefined && <Overlay {...overlay} />}
      <details open>
        <summary>A and B differ in {pluralize(differences.length, "setting")}</summary>
        <CompareTable subject="setting" rows={differences} />
      </details>
      <div className={runs[0].data?.samples === undefined ? "compare-runs" : "compare-runs with-services"}>
        <section className="panel">
          <CompareVerdicts />
        </section>
        <CompareTopology hidesDivergence />
      </div>
      {hasEvents && (
        <details onToggle={(event) => setHasDiagram(event.currentTarget.open)}>
          <summary>Space-time diagrams</summary>
          <div className="compare-events stack">{hasDiagram && <CompareDiagram />}</div>
        </details>
      )}
    </>
  );
}

function headlineOf(runs: readonly RunState[], [first, second]: readonly [string, string]): string {
  const [a, b] = runs.map(({ report }) => report?.summary.title);
  if (a === undefined || b === undefined) return `Simulating ${first} and ${second}…`;
  return a === b ? `${first} and ${second}: ${a}` : `${first}: ${a}. ${second}: ${b}`;
}
