import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { useFilter, useFilterBar } from "../../run/state/filter-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { fit, follow, currentTimeWindow, zoomBy } from "./view.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { ToolButton, ZoomButtons } from "../../shared/components/controls.tsx";

/** Shows how much simulated time is visible in the diagram, along with the zoom buttons. */
export function ZoomTools({ isPhone = false }: { readonly isPhone?: boolean }): ReactNode {
  const isFollowing = useView((state) => state.isFollowing);
  useView((state) => state.spanUs);
  useRun((state) => state.data?.medianFlightUs);
  useRun((state) => state.done);
  // The visible duration also depends on the playhead. If a run ends with a long period without events and the playhead
  // reaches the end, the diagram zooms out to include the last event.
  const lengthUs = usePlayhead(() => {
    const { fromUs, toUs } = currentTimeWindow(isPhone);
    return Math.round(toUs - fromUs);
  });
  return (
    <div className="view-tools quiet">
      <span>
        {formatTime(lengthUs)} <span className="shown">shown</span>
      </span>
      <ZoomButtons onZoom={(factor) => zoomBy(factor, isPhone)} />
      <ToolButton onClick={fit}>Fit</ToolButton>
      <ToolButton aria-pressed={isFollowing} onClick={follow}>
        Follow
      </ToolButton>
      <FilterButton />
    </div>
  );
}

/** Toggles the filter bar. Shows the number of active filters while the bar is closed. */
function FilterButton(): ReactNode {
  const isOpen = useFilterBar((state) => state.isOpen);
  const count = useFilter(
    ({ hiddenTags, hiddenNodes, search }) => hiddenTags.length + hiddenNodes.length + (search === "" ? 0 : 1),
  );
  return (
    <ToolButton aria-expanded={isOpen} onClick={() => useFilterBar.setState({ isOpen: !isOpen })}>
      Filter{count > 0 && !isOpen && ` · ${count}`}
    </ToolButton>
  );
}
