import { useIsTall } from "../../shared/components/use-media.ts";
import { useView } from "../../run/state/view-store.ts";

/** True when the views are shown under the projected stage: as the reader chose, otherwise where there is room. */
export function useIsDiagramOpen(): boolean {
  const isTall = useIsTall();
  return useView((state) => state.isDiagramOpen) ?? isTall;
}
