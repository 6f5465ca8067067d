import { Suspense, type ReactNode } from "react";
import { onDemand, soonOnDemand } from "../../shared/components/on-demand.tsx";
import { Stage } from "../topology/stage.tsx";
import { useCompared } from "../../run/state/run-store.ts";
import { useCompareChooser } from "./compare-store.ts";

const loadDiagram = (): Promise<typeof import("../diagram/space-time.tsx")> =>
  import("../diagram/space-time.tsx");
const SpaceTime = soonOnDemand(
  async () => (await loadDiagram()).SpaceTime,
  <p className="table-empty quiet">Fetching the diagram…</p>,
);
const CompareStage = onDemand(async () => (await import("./compare-stage.tsx")).CompareStage);
const CompareDiagram = onDemand(async () => (await import("./compare-diagram.tsx")).CompareDiagram);
const Difference = onDemand(async () => (await import("./compare-panels.tsx")).NodeDifference);
const Verdicts = onDemand(async () => (await import("./compare-panels.tsx")).CompareVerdicts);
const Chooser = onDemand(async () => (await import("./compare-chooser.tsx")).CompareChooser);

/** True while another run stands beside the one on the page. */
function useIsComparing(): boolean {
  return useCompared((state) => state.info !== undefined);
}

/** The stage of the run on the page, or both stages. */
export function Stages(): ReactNode {
  const isComparing = useIsComparing();
  return <Suspense fallback={<Stage />}>{isComparing ? <CompareStage /> : <Stage />}</Suspense>;
}

/** Fetches the diagram before it is shown: the landing run begins with the stage alone. */
export function prefetchDiagram(): void {
  void loadDiagram().catch(() => {});
}

/** The diagram of the run on the page, or both diagrams. */
export function Diagrams(): ReactNode {
  const isComparing = useIsComparing();
  return <Suspense fallback={null}>{isComparing ? <CompareDiagram /> : <SpaceTime />}</Suspense>;
}

/** Differences of a node; nothing while no run is compared. */
export function NodeDifference({ node }: { readonly node: number }): ReactNode {
  return <Suspense fallback={null}>{useIsComparing() && <Difference node={node} />}</Suspense>;
}

/** Verdicts of both runs while there are two, and otherwise what is given. */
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
