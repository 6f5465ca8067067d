import type { ReactNode } from "react";
import { useLesson } from "../../run/state/lesson-store.ts";
import { PlaybackBar } from "../playback/playback-bar.tsx";
import { TopologyView } from "../topology/topology-view.tsx";
import { LessonPanel } from "./on-demand.tsx";
import { Opening } from "./opening.tsx";

/** Shows the lesson next to the run. */
export function LessonTab(): ReactNode {
  const showsIntro = useLesson((state) => state.intro !== undefined);
  return (
    <div style={{ display: "grid", gridTemplateColumns: showsIntro ? "1fr" : "320px 1fr", minHeight: 0 }}>
      {!showsIntro && <LessonPanel />}
      <main className="center">
        <Opening />
        <TopologyView />
        <PlaybackBar compact />
      </main>
    </div>
  );
}
