import { Suspense, useEffect, useRef, type ReactNode } from "react";
import { NodeDifference, OrBothVerdicts } from "../compare/on-demand.tsx";
import { useBookmarks } from "../../run/state/bookmarks-store.ts";
import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { ClusterList } from "./cluster-list.tsx";
import "./inspector.css";

const loadingFallback = <p className="quiet">Loading…</p>;

// Load the panels in the background so that the topology view renders first.
const NodePanel = onDemandWithoutSuspense(
  async () => (await import("./node-panel.tsx")).NodePanel,
  loadingFallback,
);
const Verdicts = onDemandWithoutSuspense(async () => (await import("./verdicts.tsx")).Verdicts);
const EventPanel = onDemandWithoutSuspense(
  async () => (await import("./event-panel.tsx")).EventPanel,
  loadingFallback,
);
const LinkPanel = onDemandWithoutSuspense(
  async () => (await import("./link-panel.tsx")).LinkPanel,
  loadingFallback,
);
const Parameters = onDemandWithoutSuspense(
  async () => (await import("./parameters/parameters.tsx")).Parameters,
);
const OperationPanel = onDemandWithoutSuspense(
  async () => (await import("./operation-panel.tsx")).OperationPanel,
  loadingFallback,
);
const GroupPanel = onDemandWithoutSuspense(
  async () => (await import("../services/group-panel.tsx")).GroupPanel,
);
const ComponentPanel = onDemandWithoutSuspense(
  async () => (await import("../build/component-panel.tsx")).ComponentPanel,
);
const BookmarkList = onDemand(async () => (await import("../bookmarks/bookmark-list.tsx")).BookmarkList);

/** Side panel with the selection, verdicts, and parameters. */
export function Inspector(): ReactNode {
  return (
    <aside className="inspector" aria-label="Inspector">
      <SelectionPanel />
      <VerdictsPanel />
      <ParametersPanel />
    </aside>
  );
}

export function SelectionPanel(): ReactNode {
  const selection = useSelection((state) => state.selection);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  // Hide the node list in the scenario builder, where the user edits whole systems and their node counts instead of
  // single nodes.
  const isBuilding = useView((state) => state.isBuilding === true);
  const hasBookmarks = useBookmarks((state) => state.marks.length > 0);
  const panel = useRef<HTMLElement>(null);
  // Scroll to the top when the selection changes.
  const selectionKey = JSON.stringify(selection);
  useEffect(() => {
    if (selectionKey !== "") panel.current?.closest(".inspector, .view-body")?.scrollTo({ top: 0 });
  }, [selectionKey]);
  return (
    <>
      <section ref={panel} className="panel">
        {!isBuilding && <ClusterList />}
        {selection.kind === "node" && <NodeDifference node={selection.node} />}
        {hasServices && (selection.kind === "group" || selection.kind === "none") && (
          <GroupPanel {...(isBuilding ? { tools: <ComponentPanel /> } : {})} />
        )}
        {selection.kind === "node" && <NodePanel node={selection.node} />}
        {selection.kind === "link" && <LinkPanel from={selection.from} to={selection.to} />}
        {selection.kind === "event" && <EventPanel event={selection.event} />}
        {selection.kind === "operation" && <OperationPanel index={selection.index} />}
      </section>
      <Suspense fallback={null}>{hasBookmarks && <BookmarkList />}</Suspense>
    </>
  );
}

export function VerdictsPanel(): ReactNode {
  return (
    <OrBothVerdicts>
      <section className="panel">
        <Suspense fallback={null}>
          <Verdicts />
        </Suspense>
      </section>
    </OrBothVerdicts>
  );
}

export function ParametersPanel(): ReactNode {
  return (
    <section className="panel">
      <Suspense fallback={null}>
        <Parameters />
      </Suspense>
    </section>
  );
}
