import { useIsTall } from "../../shared/browser/use-media.ts";
import { useView } from "../../run/state/view-store.ts";

/**
 * Returns whether the views below the topology view are shown in projector mode. Defaults to true if the window is tall
 * enough.
 */
export function useIsDiagramOpen(): boolean {
  const isTall = useIsTall();
  return useView((state) => state.isDiagramOpen) ?? isTall;
}
