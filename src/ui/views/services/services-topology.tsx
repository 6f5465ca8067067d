import { useEffect, useMemo, type ReactNode } from "react";
import { usePartitioning } from "../inject/partition-store.ts";
import { callGraphOf, type RunInfo, type RunData } from "../../../session/index.ts";
import { useTopologyEdit } from "../topology/editing/edit-store.ts";
import { ClusterDrawing } from "../topology/topology-view.tsx";
import { useSide } from "../../run/state/sides.ts";
import { CallGraphView } from "./graph/call-graph-view.tsx";
import { openGroup, useOpened } from "./open-button.tsx";
import { formatRecovery } from "../../../metrics/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { RecoveryThresholdButton } from "./recovery-threshold-button.tsx";
import { outcomeAt } from "./data/outcome-at.ts";
import "./services.css";

/** Topology view for a run with services. Shows the call graph, or the nodes of the opened system. */
export function ServicesTopology({
  info,
  data,
}: {
  readonly info: RunInfo;
  readonly data: RunData;
}): ReactNode {
  const { isMain } = useSide();
  // Editing and partitioning operate on nodes, so they need the node view.
  const isEditing = useTopologyEdit((state) => state.isEditing) && isMain;
  const isPartitioning = usePartitioning((state) => state.mode === "line") && isMain;
  const name = useOpened((state) => state.name);
  const opened = useMemo(() => callGraphOf(info), [info]).find((group) => group.name === name);
  useEffect(() => () => openGroup(""), []);
  if (isEditing || isPartitioning) return <ClusterDrawing info={info} data={data} />;
  if (opened === undefined)
    return (
      <>
        <Outcome />
        <CallGraphView />
      </>
    );
  return (
    <>
      <p className="call-back">
        <button type="button" className="small" onClick={() => openGroup("")}>
          ← All systems
        </button>
        <b>{name}</b>
      </p>
      <ClusterDrawing info={info} data={data} only={opened.nodes} />
    </>
  );
}

/** Shows the recovery verdict and its reason, once the playhead has reached the time at which the verdict is known. */
function Outcome(): ReactNode {
  const report = useRun((state) => state.report);
  const recovery = report?.recovery;
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const isVerdictWithheld = useLesson(isWithheld);
  const isHidden = useIsHidden("details");
  const outcome = usePlayhead((state) =>
    report === undefined || isVerdictWithheld || isHidden
      ? undefined
      : outcomeAt(report, state.timeUs, untilUs),
  );
  if (outcome === undefined || recovery === undefined) return <div className="outcome" />;
  const { title, reason } = formatRecovery(recovery);
  return (
    <p className={`outcome ${outcome}`}>
      <b>
        <VerdictShape verdict={outcome} />
        {title}
      </b>
      <span>
        {reason === ""
          ? `Counted from ${formatSeconds(recovery.faultEndUs, 1)} s. Goodput, latency and backlogs are back to normal.`
          : `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`}
      </span>
      <RecoveryThresholdButton />
    </p>
  );
}
