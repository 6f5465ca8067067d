import { useSyncExternalStore } from "react";

/** Returns whether a media query matches. */
function useMedia(query: string): boolean {
  return useSyncExternalStore(
    (notify) => {
      const list = matchMedia(query);
      list.addEventListener("change", notify);
      return () => list.removeEventListener("change", notify);
    },
    () => matchMedia(query).matches,
  );
}

/** Returns whether to use the phone layout, whose drawings have fewer labels. */
export const useIsPhone = (): boolean => useMedia("(max-width: 719px)");

/**
 * Returns whether the window is too narrow for side panels, as on tablets and zoomed pages. The panels then become
 * tabs.
 */
export const useIsNarrow = (): boolean => useMedia("(max-width: 999px)");

/** Returns whether the window is tall enough for both the topology view and the diagram in projector mode. */
export const useIsTall = (): boolean => useMedia("(min-height: 900px)");
