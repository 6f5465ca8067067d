import type { ReactNode } from "react";
import { PreviousKeyEventIcon, NextKeyEventIcon } from "../../shared/components/icons.tsx";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import { stepKeyEventAndAnnounce } from "./step-and-announce.ts";

const MomentChoice = onDemandWithoutSuspense(
  async () => (await import("./key-event-options.tsx")).KeyEventOptions,
);

/** Buttons for stepping between key events, and a filter for their kinds. */
export function KeyEventControls(): ReactNode {
  return (
    <div className="moment-controls">
      <button
        type="button"
        className="icon"
        aria-label="To the previous key event"
        onClick={() => stepKeyEventAndAnnounce(-1)}
      >
        <PreviousKeyEventIcon />
      </button>
      <KeyEventFilter />
      <button
        type="button"
        className="icon"
        aria-label="To the next key event"
        onClick={() => stepKeyEventAndAnnounce(1)}
      >
        <NextKeyEventIcon />
      </button>
    </div>
  );
}

function KeyEventFilter(): ReactNode {
  return (
    <Popover id="moment-filter" className="moments-word wide" panelClass="moment-filter" words="Key events">
      <MomentChoice />
    </Popover>
  );
}
