import type { ReactNode } from "react";
import { edit } from "../../run/engine/run-controller.ts";
import { useIsHidden } from "../../run/state/view-store.ts";

/** Replaces the per-event views when the run does not record individual events. */
export function NoEventsNotice(): ReactNode {
  const isReadOnly = useIsHidden("changes");
  return (
    <div className="table-empty">
      <p className="quiet">
        This run counts its messages and operations, and does not keep them one by one: so a long one stays
        light. Charts and the stage show them as numbers.
      </p>
      <p>
        <button
          type="button"
          className="outline"
          disabled={isReadOnly}
          onClick={() => void edit({ do: "set", path: "run.record", value: "full" })}
        >
          Keep every event
        </button>
      </p>
    </div>
  );
}
