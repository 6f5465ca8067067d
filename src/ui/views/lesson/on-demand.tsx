import type { ComponentType } from "react";
import { soonOnDemand } from "../../shared/components/on-demand.tsx";

const load = (): Promise<typeof import("./lesson-panel.tsx")> => import("./lesson-panel.tsx");
const before = (
  <div className="lesson">
    <p className="lesson-text quiet">Fetching the lesson…</p>
  </div>
);

/** Fetches the lesson's panel before it is shown. */
export function loadLesson(): void {
  void load().catch(() => {});
}

/** The stage is drawn first; the lesson beside it is fetched meanwhile. */
export const LessonPanel: ComponentType = soonOnDemand(async () => (await load()).LessonPanel, before);
