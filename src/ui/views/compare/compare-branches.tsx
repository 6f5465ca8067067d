import { useState, type ReactNode } from "react";
import { overlayRuns } from "../../../session/index.ts";
import { useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { shortName } from "../../shared/components/fit-text.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { branchNameOf, CompareVerdicts } from "./compare-panels.tsx";
import { CompareHead, Overlay } from "./compare-parts.tsx";
import { CompareTopology } from "./compare-topology.tsx";
import { hasMitigations } from "./mitigation-store.ts";
import { CompareDiagram } from "./compare-diagram.tsx";

const MAX_LABEL_LENGTH = 24;

/** Compares the open branch (A) with another (B): their outcomes, their load, and then their topologies and events. */
export function CompareBranches({ onBack }: { readonly onBack: (branch: number) => void }): ReactNode {
  const runs = [useRun((state) => state), useCompared()] as const;
  const [hasDiagram, setHasDiagram] = useState(false);
  const sides = runs.flatMap((run) => {
    const { info, data } = run;
    return info === undefined || data === undefined
      ? []
      : { ...run, info, data, label: shortName(branchNameOf(run), MAX_LABEL_LENGTH) };
  });
  const overlay = sides.length < 2 ? undefined : overlayRuns(sides);
  const ranked = runs.findLast(({ info }) => info !== undefined && hasMitigations(info))?.info;
  const hasEvents = runs.every(({ info }) => info?.isCounted !== true);
  return (
    <>
      <CompareHead
        headline={headlineOf(runs)}
        actions={
          ranked && <OutlineButton onClick={() => onBack(ranked.branch)}>Back to mitigations</OutlineButton>
        }
      />
      {overlay !== undefined && <Overlay {...overlay} />}
      <div className={runs[0].data?.samples === undefined ? "compare-runs" : "compare-runs with-services"}>
        <section className="panel">
          <CompareVerdicts />
        </section>
        <CompareTopology hidesDivergence />
      </div>
      {hasEvents && (
        <details onToggle={(event) => setHasDiagram(event.currentTarget.open)}>
          <summary>Space-time diagrams</summary>
          <div className="compare-events">{hasDiagram && <CompareDiagram />}</div>
        </details>
      )}
    </>
  );
}

function headlineOf(runs: readonly RunState[]): string {
  const [a, b] = runs.map(({ report }) => report?.summary.title);
  const [first, second] = runs.map(branchNameOf);
  if (a === undefined || b === undefined) return `Simulating ${first} and ${second}…`;
  return a === b ? `${first} and ${second}: ${a}` : `${first}: ${a}. ${second}: ${b}`;
}
