import { useEffect, useMemo, type ReactNode } from "react";
import { usePartitioning } from "../inject/partition-store.ts";
import type { RunInfo } from "../../../session/index.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { useTopologyEdit } from "../topology/editing/edit-store.ts";
import { ClusterDrawing } from "../topology/topology-view.tsx";
import { useSide } from "../../run/state/sides.ts";
import { callGraphOf } from "./data/call-graph.ts";
import { CallGraphView } from "./graph/call-graph-view.tsx";
import { openGroup, useOpened } from "./opened-store.ts";
import { Outcome } from "./outcome.tsx";
import "./services.css";

/** Topology view for a run with services. Shows the call graph, or the nodes of the opened system. */
export function ServicesTopology({
  info,
  data,
}: {
  readonly info: RunInfo;
  readonly data: RunData;
}): ReactNode {
  const { isPage } = useSide();
  // Editing and partitioning operate on nodes, so they need the node view.
  const isEditing = useTopologyEdit((state) => state.isEditing) && isPage;
  const isPartitioning = usePartitioning((state) => state.by === "line") && isPage;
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
