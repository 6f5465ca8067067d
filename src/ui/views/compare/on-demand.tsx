import { Suspense, type ReactNode } from "react";
import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { TopologyView } from "../topology/topology-view.tsx";
import { useCompared } from "../../run/state/run-store.ts";
import { useCompareChooser } from "./compare-store.ts";

const loadDiagram = (): Promise<typeof import("../diagram/space-time.tsx")> =>
  import("../diagram/space-time.tsx");
const SpaceTime = onDemandWithoutSuspense(
  async () => (await loadDiagram()).SpaceTime,
  <p className="table-empty quiet">Fetching the diagram…</p>,
);
const CompareTopology = onDemand(async () => (await import("./compare-topology.tsx")).CompareTopology);
const CompareDiagram = onDemand(async () => (await import("./compare-diagram.tsx")).CompareDiagram);
const Difference = onDemand(async () => (await import("./compare-panels.tsx")).NodeDifference);
const Verdicts = onDemand(async () => (await import("./compare-panels.tsx")).CompareVerdicts);
const Chooser = onDemand(async () => (await import("./compare-chooser.tsx")).CompareChooser);

/** Returns whether two runs are being compared. */
function useIsComparing(): boolean {
  return useCompared((state) => state.info !== undefined);
}

/** Shows the topology view of the current run, or of both runs during a comparison. */
export function Topologies(): ReactNode {
  const isComparing = useIsComparing();
  return (
    <Suspense fallback={<TopologyView />}>{isComparing ? <CompareTopology /> : <TopologyView />}</Suspense>
  );
}

/** Preloads the diagram's code, since the run on the landing page initially shows only the topology view. */
export function prefetchDiagram(): void {
  void loadDiagram().catch(() => {});
}

/** Shows the diagram of the current run, or of both runs during a comparison. */
export function Diagrams(): ReactNode {
  const isComparing = useIsComparing();
  return <Suspense fallback={null}>{isComparing ? <CompareDiagram /> : <SpaceTime />}</Suspense>;
}

/** Shows a node's differences. Renders nothing outside a comparison. */
export function NodeDifference({ node }: { readonly node: number }): ReactNode {
  return <Suspense fallback={null}>{useIsComparing() && <Difference node={node} />}</Suspense>;
}

/** Shows the verdicts of both runs during a comparison, otherwise its children. */
export function OrBothVerdicts({ children }: { readonly children: ReactNode }): ReactNode {
  return useIsComparing() ? (
    <Suspense fallback={children}>
      <Verdicts />
    </Suspense>
  ) : (
    children
  );
}

export function CompareChooser(): ReactNode {
  const isOpen = useCompareChooser((state) => state.isOpen);
  return <Suspense fallback={null}>{isOpen && <Chooser />}</Suspense>;
}
