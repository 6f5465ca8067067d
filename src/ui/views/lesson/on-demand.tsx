import type { ComponentType } from "react";
import { soonOnDemand } from "../../shared/components/on-demand.tsx";

const load = (): Promise<typeof import("./lesson-panel.tsx")> => import("./lesson-panel.tsx");
const before = (
  <div className="lesson">
    <p className="lesson-text quiet">Fetching the lesson…</p>
  </div>
);

/** Preloads the lesson panel. */
export function loadLesson(): void {
  void load().catch(() => {});
}

/** The lesson panel, loaded in the background so that the topology view renders first. */
export const LessonPanel: ComponentType = soonOnDemand(async () => (await load()).LessonPanel, before);
