import { Suspense, useEffect, type ReactNode } from "react";
import { InputErrors } from "./input-errors-on-demand.tsx";
import { BuildPanel } from "../../views/build/on-demand.ts";
import { RunHeader, useIsDiagramOpen } from "./run-header.tsx";
import { useSearchCommands, type PageCommands } from "../../views/search/search-store.ts";
import { CompareChooser, prefetchDiagram, Topologies } from "../../views/compare/on-demand.tsx";
import { FaultMenu, loadMenus, PartitionDialog } from "../../views/inject/on-demand.ts";
import { useFaultMenu } from "../../views/inject/fault-menu-store.ts";
import { usePartitioning } from "../../views/inject/partition-store.ts";
import { LessonPanel } from "../../views/lesson/on-demand.tsx";
import { hasLesson, useLesson } from "../../run/state/lesson-store.ts";
import { Opening } from "../../views/lesson/opening.tsx";
import { useMapHistory } from "../../views/consistency-map/open-map.ts";
import { sendToEngine } from "../../run/engine/connection.ts";
import { announce, clearAnnouncement } from "../../shared/components/announcer.tsx";
import { onDemand, onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { useIsNarrow, useIsPhone } from "../../shared/browser/use-media.ts";
import type { RunRoute } from "../../shared/navigation/route.ts";
import { useOpenRoute } from "../open-run/open-route.ts";
import { useShare } from "../../views/share/share-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { AWAITING_PREDICTION_TEXT } from "../../views/playback/play-actions.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { useKeys } from "../../views/playback/keys.ts";
import { PlaybackBar } from "../../views/playback/playback-bar.tsx";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import "./lab.css";

const MAX_SHOWN = 3;

/** Shows the warnings of the current run in a notice, until the run changes or the user closes it. */
function useWarnings(): void {
  const warnings = useRun((state) => state.report?.warnings);
  useEffect(() => {
    if (warnings === undefined) return undefined;
    const show = (count: number): void => {
      const text = `Warning: ${warnings.slice(0, count).join(" ").replaceAll("`", "")}`;
      const action = { label: `Show all ${warnings.length}`, run: () => show(Infinity) };
      notify({ subject: "warnings", text, ...(warnings.length > count ? { action } : {}) });
    };
    show(MAX_SHOWN);
    return () => dismiss("warnings");
  }, [warnings]);
}

interface Props {
  readonly route: RunRoute;
  /** Navigation counter. It also increments when the user navigates to the same URL again. */
  readonly visit: number;
}

/** Renders a run with its lesson, topology view, and diagram. */
export function RunPage({ route, visit }: Props): ReactNode {
  const isPhone = useIsPhone();
  useKeys(isPhone);
  const isNarrow = useIsNarrow();
  useOpenRoute(route, visit);
  useWarnings();
  const phase = useRun((state) => state.phase);
  const failedToOpen = useRun((state) => state.info === undefined && state.errors.length > 0);
  const hasRun = useRun((state) => state.info !== undefined);
  const isLessonOpen = useView((state) => state.isLessonOpen);
  const hide = useView((state) => state.hide);
  const isViewTall = useView((state) => state.isViewTall);
  const isProjector = useTheme((state) => state.isProjector);
  const isDiagramOpen = useIsDiagramOpen();
  const isLesson = useLesson(hasLesson);
  const isAwaitingPrediction = useQuestion();
  // Keeps the lesson panel visible in projector mode if the playhead has passed the lesson's question (at time
  // `gateUs`) and the question is still unanswered. The question is in that panel, and projector mode has no button to
  // reopen the panel.
  const isOverdue = usePlayhead((state) => state.timeUs > state.gateUs) && isProjector;
  const showsIntro = useLesson((state) => state.intro !== undefined) && !failedToOpen;
  const hasSpace = hasRun && !isNarrow && !isProjector && !isAwaitingPrediction;
  const isBuilding = useView((state) => state.isBuilding === true) && hasSpace;
  const showsLesson =
    !showsIntro &&
    isLesson &&
    !isNarrow &&
    !isBuilding &&
    (isAwaitingPrediction || isOverdue || (isLessonOpen && !isProjector));
  useMapHistory();
  const isMap = useView((state) => state.models !== undefined) && phase === "ready" && !failedToOpen;
  if (isMap)
    return (
      <div className="run-page on-map" data-hide={hide}>
        <RunHeader />
        <Suspense fallback={<main className="map-page" />}>
          <MapPage />
        </Suspense>
        <LazyDialogs />
        <CompareChooser />
      </div>
    );
  return (
    <div
      className={`run-page ${showsIntro ? "no-lesson opened-alone" : showsLesson || isBuilding ? "" : "no-lesson"}`}
      data-hide={hide}
    >
      <RunHeader />
      {showsLesson && <LessonPanel />}
      {isBuilding && <BuildPanel />}
      <main className={`center ${isViewTall ? "tall" : ""}`}>
        <InputErrors />
        {showsIntro && <Opening />}
        {phase === "bug" ? (
          <Suspense fallback={null}>
            <EngineStopped />
          </Suspense>
        ) : (
          !failedToOpen && <Topologies />
        )}
        {hasRun && !showsIntro && (
          <Suspense fallback={viewsPlaceholder}>
            {isNarrow ? <NarrowPanels /> : (!isProjector || isDiagramOpen) && <ViewTabs />}
          </Suspense>
        )}
      </main>
      {!isNarrow && !isProjector && !showsIntro && hasRun && (
        <Suspense fallback={null}>
          <Inspector />
        </Suspense>
      )}
      {!failedToOpen && <PlaybackBar />}
      <Narration />
      <LazyDialogs />
      <CompareChooser />
    </div>
  );
}

const Inspector = onDemandWithoutSuspense(
  async () => (await import("../../views/inspector/inspector.tsx")).Inspector,
);
const loadViews = (): Promise<typeof import("./view-tabs.tsx")> => import("./view-tabs.tsx");
const viewsPlaceholder = (
  <div className="views">
    <p className="table-empty quiet">Fetching the diagram…</p>
  </div>
);
const ViewTabs = onDemandWithoutSuspense(async () => (await loadViews()).ViewTabs, viewsPlaceholder);
const NarrowPanels = onDemandWithoutSuspense(async () => (await loadViews()).NarrowPanels, viewsPlaceholder);
const Narration = onDemandWithoutSuspense(async () => (await import("./narration.tsx")).Story);
const EngineStopped = onDemand(async () => (await import("./engine-stopped.tsx")).EngineStopped);
const MapPage = onDemand(async () => (await import("../../views/consistency-map/map-page.tsx")).MapPage);
const Help = onDemand(async () => (await import("./help.tsx")).Help);
const loadCommands = async (): Promise<PageCommands> => (await import("./commands/commands.ts")).runCommands;

/**
 * Prefetches the menus and the search commands while the UI is idle. Otherwise, keys typed while a menu is still
 * loading would be lost. Also prepares the engine for the first edit.
 */
function prefetchModules(): void {
  if (runNow().info !== undefined) void sendToEngine((api) => api.prepare());
  void loadViews().catch(() => {});
  prefetchDiagram();
  loadMenus();
  void loadCommands().catch(() => {});
}
const ShareDialog = onDemand(async () => (await import("../../views/share/share-dialog.tsx")).ShareDialog);

/** Renders the dialogs that are excluded from the initial bundle because many users never open them. */
function LazyDialogs(): ReactNode {
  const hasMenu = useFaultMenu((state) => state.target !== undefined || state.form !== undefined);
  const isPartitionDialogOpen = usePartitioning((state) => state.mode === "list");
  const isHelpOpen = useView((state) => state.isHelpOpen);
  useSearchCommands(loadCommands);
  const isShareOpen = useShare((state) => state.isOpen);
  useEffect(() => {
    const timer = setTimeout(prefetchModules, 3_000);
    return () => clearTimeout(timer);
  }, []);
  return (
    <Suspense fallback={null}>
      {hasMenu && <FaultMenu />}
      {isPartitionDialogOpen && <PartitionDialog />}
      {isHelpOpen && <Help />}
      {isShareOpen && <ShareDialog />}
    </Suspense>
  );
}

/**
 * Returns whether playback has stopped at the lesson's question, which asks the user to predict what happens next in
 * the run. If so, shows the question.
 */
function useQuestion(): boolean {
  const isProjector = useTheme((state) => state.isProjector);
  // A question at time 0 normally waits for the run's first event. In projector mode, the user would see no lesson
  // panel during that wait, so show the question right away.
  const isAwaitingPrediction = usePlayhead(
    (state) => state.timeUs === state.gateUs && (state.event >= 0 || isProjector),
  );
  useEffect(() => {
    if (!isAwaitingPrediction) return;
    setView({ tab: "lesson" });
    announce(AWAITING_PREDICTION_TEXT);
    return () => clearAnnouncement(AWAITING_PREDICTION_TEXT);
  }, [isAwaitingPrediction]);
  return isAwaitingPrediction;
}
