import type { ReactNode } from "react";
import { PlaybackBar } from "../playback/playback-bar.tsx";
import { setCompareChooser } from "./compare-store.ts";
import { Topologies } from "./on-demand.tsx";

/** Shows two runs side by side. */
export function CompareTab(): ReactNode {
  return (
    <div className="center">
      <p className="view-bar">
        <button type="button" className="outline" onClick={() => setCompareChooser(true)}>
          Compare with another run
        </button>
      </p>
      <main className="center">
        <Topologies />
      </main>
      <PlaybackBar compact />
    </div>
  );
}
