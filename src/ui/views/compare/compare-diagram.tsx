import type { ReactNode } from "react";
import { ConeLine } from "../diagram/cone-line.tsx";
import { DiagramFilter, SpaceTimePlot } from "../diagram/space-time.tsx";
import { ZoomTools } from "../diagram/zoom-tools.tsx";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { ComparedRunProvider, useIsComparedRunActive } from "./compared-run-provider.tsx";
import "./compare.css";

/** Shows the space-time diagrams of both runs, stacked on the same time axis. */
export function CompareDiagram(): ReactNode {
  const isPhone = useIsPhone();
  return (
    <div className="space-time pane">
      {isPhone && <ZoomTools isPhone />}
      <DiagramFilter />
      <div className="compare-diagram pane">
        <b aria-hidden="true">A</b>
        <SpaceTimePlot label="Space-time diagram of run A. The Events tab shows the same events as a table." />
      </div>
      <div className="compare-diagram pane">
        <b aria-hidden="true">B</b>
        <ComparedRunProvider>
          <SpaceTimePlot label="Space-time diagram of run B. Show that branch for its events as a table." />
        </ComparedRunProvider>
      </div>
      {!isPhone && <ActiveConeLine />}
    </div>
  );
}

/** Renders `ConeLine`, the status line below the diagram, for the run that the user is interacting with. */
function ActiveConeLine(): ReactNode {
  return useIsComparedRunActive() ? (
    <ComparedRunProvider>
      <ConeLine />
    </ComparedRunProvider>
  ) : (
    <ConeLine />
  );
}
