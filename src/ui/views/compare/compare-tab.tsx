import type { ReactNode } from "react";
import { hasLoad } from "../../../session/index.ts";
import { commitPrediction, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { PlaybackBar } from "../playback/playback-bar.tsx";
import { CompareBranches } from "./compare-branches.tsx";
import { CompareHead } from "./compare-parts.tsx";
import { Mitigations } from "./mitigations.tsx";
import "./compare-tab.css";

/** Compares two branches if the user has chosen them, and otherwise the mitigations of a system under load. */
export function CompareTab(): ReactNode {
  const isComparing = useCompared((state) => state.info !== undefined);
  return (
    <div className="center">
      <main className="compare-tab">{isComparing ? <CompareBranches /> : <SingleRun />}</main>
      {isComparing && <PlaybackBar compact />}
    </div>
  );
}

function SingleRun(): ReactNode {
  const info = useRun((state) => state.info);
  const report = useRun((state) => state.report);
  const withheld = useLesson(isWithheld);
  if (info === undefined) return null;
  if (hasLoad(info) && report === undefined) return <CompareHead headline="Simulating the baseline…" />;
  if (report?.diagnosis === undefined)
    return (
      <CompareHead headline="Compare this run with a variant">
        A variant is another branch, scenario, seed or parameter value. Both runs share one playhead.
      </CompareHead>
    );
  if (withheld)
    return (
      <CompareHead headline="Mitigations">
        The results would give away the answer to the lesson’s question.{" "}
        <button type="button" className="textual" onClick={() => commitPrediction("skipped", "")}>
          Show them now
        </button>
      </CompareHead>
    );
  return <Mitigations info={info} />;
}
