import type { ReactNode } from "react";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { stepAndAnnounce } from "../playback/step-actions.ts";
import { TextButton } from "../../shared/components/controls.tsx";

/** Buttons that step through one node's events, equivalent to Shift plus an arrow key. */
export function NodeSteps({ node }: { readonly node: number }): ReactNode {
  const name = useRun((state) => state.info?.nodes[node]?.name);
  const lanes = useRun((state) => state.data?.lanes);
  useRun((state) => state.version);
  const hasPrevious = usePlayhead((state) => (lanes?.previous(node, state.event) ?? -1) >= 0);
  const hasNext = usePlayhead((state) => (lanes?.next(node, state.event) ?? -1) >= 0);
  if (name === undefined) return null;
  return (
    <p className="panel-actions actions">
      <TextButton disabled={!hasPrevious} onClick={() => stepAndAnnounce(-1, node)}>
        Previous event of {name}
      </TextButton>
      <TextButton disabled={!hasNext} onClick={() => stepAndAnnounce(1, node)}>
        Next event of {name}
      </TextButton>
    </p>
  );
}
