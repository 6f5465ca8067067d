import type { ReactNode } from "react";
import { Charts } from "./charts.tsx";

/** Draws the key figure of the surrounding side's run, up to the playhead. It fills its container. */
export function KeyFigure(): ReactNode {
  return <Charts />;
}
