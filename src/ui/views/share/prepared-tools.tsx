import type { ReactNode } from "react";
import { entryNote, goTo, visitNow } from "../../shared/navigation/address.ts";
import { setView } from "../../run/state/view-store.ts";
import "./prepared.css";

/** While a run is prepared for a class the page shows what the teacher has left in it. Leaving that is a step of its own. */
export function PreparedTools(): ReactNode {
  return (
    <span className="prepared">
      <span className="quiet">Prepared for a class</span>
      <button type="button" onClick={() => goTo(entryNote().classHash ?? visitNow().hash)}>
        Start again
      </button>
      <button type="button" onClick={() => setView({ hide: undefined })}>
        Show all
      </button>
    </span>
  );
}
