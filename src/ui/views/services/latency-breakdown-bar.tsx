import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import type { CallGroup } from "./data/call-graph.ts";
import { StackedBar } from "./stacked-bar.tsx";
import type { RunLoad } from "./data/run-load.ts";
import { clientLatencyBreakdown, residenceTimeBreakdown } from "./data/latency-breakdown.ts";

interface Props {
  readonly load: RunLoad;
  readonly group: CallGroup;
  readonly row: number;
}

/** Shows a breakdown of mean latency. If no request succeeds, shows a breakdown of the time in the service instead. */
export function LatencyBreakdownBar({ load, group, row }: Props): ReactNode {
  const clientComponents = clientLatencyBreakdown(load, group, row);
  const components =
    clientComponents.length > 0 || group.kind === "clients"
      ? clientComponents
      : residenceTimeBreakdown(load, group, row);
  if (components.length === 0) return null;
  const totalUs = components.reduce((sum, { us }) => sum + us, 0);
  return (
    <>
      <h3>
        <span>{components === clientComponents ? "Latency breakdown" : "Breakdown of time in system"}</span>
        <span>{formatTime(totalUs)}</span>
      </h3>
      <StackedBar parts={components.map(({ name, us }) => ({ name, size: us, text: formatTime(us) }))} />
    </>
  );
}
