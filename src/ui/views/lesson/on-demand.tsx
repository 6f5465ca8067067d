import type { ComponentType } from "react";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";

const load = (): Promise<typeof import("./lesson-panel.tsx")> => import("./lesson-panel.tsx");
const loadingFallback = (
  <div className="lesson">
    <p className="lesson-text quiet">Fetching the lesson…</p>
  </div>
);

/** Preloads the lesson panel. */
export function loadLesson(): void {
  void load().catch(() => {});
}

/** The lesson panel, loaded in the background so that the topology view renders first. */
export const LessonPanel: ComponentType = onDemandWithoutSuspense(
  async () => (await load()).LessonPanel,
  loadingFallback,
);
