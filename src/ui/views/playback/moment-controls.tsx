import type { ReactNode } from "react";
import { LastMomentIcon, NextMomentIcon } from "../../shared/components/icons.tsx";
import { soonOnDemand } from "../../shared/components/on-demand.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import { stepMomentAndSay } from "./step-and-say.ts";

const MomentChoice = soonOnDemand(async () => (await import("./moment-choice.tsx")).MomentChoice);

/** Buttons for stepping between key events, and a filter for their kinds. */
export function MomentControls(): ReactNode {
  return (
    <div className="moment-controls">
      <button
        type="button"
        className="icon"
        aria-label="To the previous moment"
        onClick={() => stepMomentAndSay(-1)}
      >
        <LastMomentIcon />
      </button>
      <MomentFilter />
      <button
        type="button"
        className="icon"
        aria-label="To the next moment"
        onClick={() => stepMomentAndSay(1)}
      >
        <NextMomentIcon />
      </button>
    </div>
  );
}

function MomentFilter(): ReactNode {
  return (
    <Popover id="moment-filter" className="moments-word wide" panelClass="moment-filter" words="Moments">
      <MomentChoice />
    </Popover>
  );
}
