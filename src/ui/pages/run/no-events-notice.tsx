import type { ReactNode } from "react";
import { edit } from "../../run/engine/run-controller.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";

/** Replaces the per-event views when the run does not record individual events. */
export function NoEventsNotice(): ReactNode {
  const isReadOnly = useIsHidden("changes");
  return (
    <div className="table-empty">
      <p className="quiet">
        This run counts its messages and operations instead of recording each one, which saves memory in long
        runs. The charts and the topology show the counts.
      </p>
      <p>
        <OutlineButton
          disabled={isReadOnly}
          onClick={() => void edit({ do: "set", path: "run.record", value: "full" })}
        >
          Record every event
        </OutlineButton>
      </p>
    </div>
  );
}
