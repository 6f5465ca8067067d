import type { ReactNode } from "react";
import { historyEntryState, goTo, visitNow } from "../../shared/navigation/url.ts";
import { Button } from "../../shared/components/controls.tsx";
import { setView } from "../../run/state/view-store.ts";
import "./prepared.css";

/** Toolbar for a run that a teacher has restricted for a class. Lifting the restrictions is an explicit action. */
export function ClassModeToolbar(): ReactNode {
  return (
    <span className="prepared row">
      <span className="quiet">Prepared for a class</span>
      <Button onClick={() => goTo(historyEntryState().classHash ?? visitNow().hash)}>Start again</Button>
      <Button onClick={() => setView({ hide: undefined })}>Show all</Button>
    </span>
  );
}
