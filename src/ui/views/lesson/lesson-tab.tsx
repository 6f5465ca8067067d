import type { ReactNode } from "react";
import { useLesson } from "../../run/state/lesson-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { KeyFigure } from "../charts/key-figure.tsx";
import { useExerciseName } from "../common/exercise-state.ts";
import { Computing, PlaybackBar } from "../playback/playback-bar.tsx";
import { TopologyView } from "../topology/topology-view.tsx";
import { LessonColumn } from "./lesson-column.tsx";
import { showsShardMap } from "./steps.ts";
import { useQuestionLimit } from "./use-question-limit.ts";
import "./lesson.css";

const PairFigure = onDemand(async () => (await import("./pair-figure.tsx")).PairFigure);
const WriteLesson = onDemand(async () => (await import("./write-lesson.tsx")).WriteLesson);
const ShardMap = onDemand(async () => (await import("../services/shard-map.tsx")).ShardMap);
const ExercisePanel = onDemand(async () => (await import("../exercises/exercise-panel.tsx")).ExercisePanel);

/** Shows one step of the lesson next to one large picture of the run. */
export function LessonTab(): ReactNode {
  const exercise = useExerciseName();
  const isEditing = useLesson((state) => state.isEditing);
  useQuestionLimit();
  // An exercise is solved by injecting faults, so it has the full tools.
  const hasTools = exercise !== undefined;
  return (
    <div className={isEditing ? "lesson-tab editing" : "lesson-tab"}>
      {hasTools ? <ExercisePanel name={exercise} /> : isEditing ? <WriteLesson /> : <LessonColumn />}
      <main className="lesson-picture">
        <Computing />
        <Picture hasTools={hasTools} />
        <PlaybackBar compact={!hasTools} />
      </main>
    </div>
  );
}

export function Picture({ hasTools }: { readonly hasTools: boolean }): ReactNode {
  const pair = useRun((state) => state.info?.pair);
  const hasFigure = !useIsHidden("views");
  // The shard map is empty until the router has seen some keys.
  const router = useRun(({ info, frame }) =>
    !hasTools && frame !== undefined && info !== undefined && showsShardMap(info)
      ? frame.nodes.findIndex(({ shards }) => shards?.some(({ keys }) => keys.length > 0))
      : -1,
  );
  if (pair !== undefined) return <PairFigure pair={pair} />;
  return (
    <div className="lesson-figures">
      {router < 0 ? (
        <div className="lesson-topology">
          <TopologyView figure={!hasTools} />
        </div>
      ) : (
        <div className="lesson-shards">
          <ShardMap node={router} rowHeight={44} />
        </div>
      )}
      {hasFigure && (
        <div className="lesson-key-figure">
          <KeyFigure />
        </div>
      )}
    </div>
  );
}
