import {
  ChartGanttIcon,
  CircleQuestionMarkIcon,
  Grid3x3Icon,
  NetworkIcon,
  PanelLeftIcon,
  WorkflowIcon,
} from "lucide-react";
import { Suspense, type ReactNode } from "react";
import { Seed } from "../../views/editor/on-demand.tsx";
import { CompareButton } from "../../views/compare/compare-button.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { Logo } from "../../shared/components/logo.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { ThemeToggles } from "../../shared/components/theme-toggles.tsx";
import { useIsNarrow, useIsTall } from "../../shared/browser/use-media.ts";
import { openSweep } from "../../views/experiments/open-experiment.ts";
import { closeMap, openMap } from "../../views/consistency-map/open-map.ts";
import { hasLesson, useLesson } from "../../run/state/lesson-store.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { ShareButton } from "../../views/share/share-button.tsx";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { useFingerprint } from "./use-fingerprint.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { useOpenFile } from "../../views/file-import/open-file.tsx";

// Not needed until the run ends and has a verdict.
const RunResult = onDemand(async () => (await import("../../views/common/run-result.tsx")).RunResult);

const ClassModeToolbar = onDemand(
  async () => (await import("../../views/share/class-mode-toolbar.tsx")).ClassModeToolbar,
);

/** Renders the run's title, verdict, seed, and fingerprint, along with navigation and a menu of app tools. */
export function RunHeader(): ReactNode {
  const title = useRun((state) => state.info?.title ?? (state.errors.length > 0 ? "Not opened" : "Opening…"));
  // Wait until the URL has been decoded, because it may turn on class mode, which hides navigation from students.
  const isLinkRead = useRun((state) => state.source !== undefined || state.errors.length > 0);
  return (
    <header className="head">
      <a className="mark" href="#/gallery" aria-label="Lightcone: the gallery">
        <Logo />
        <span>Lightcone</span>
      </a>
      <span className="sep" />
      <div className="head-title">
        <h1>{title}</h1>
        <Result />
      </div>
      <span className="sep" />
      <Identity />
      <nav className="push" aria-label="Page">
        <ClassModeControls />
        {isLinkRead && (
          <a className="button wide" href="#/gallery">
            Gallery
          </a>
        )}
        <LessonToggle />
        <ModelsButton className="wide projector" />
        <CompareButton className="wide" />
        <ShareButton className="share" />
        <DiagramToggle />
        <PageTools />
      </nav>
    </header>
  );
}

/** Renders the app-level tools in a menu, or directly in the header in projector mode. */
function PageTools(): ReactNode {
  const isProjector = useTheme((state) => state.isProjector);
  const isNarrow = useIsNarrow();
  const isClassMode = useView((state) => state.hide !== undefined);
  const openFile = useOpenFile("wide");
  const tools = (
    <>
      {isNarrow && !isClassMode && <ModelsButton />}
      {!isClassMode && <BuildButton />}
      {!isClassMode && !isProjector && <SweepButton />}
      {openFile.button}
      <ThemeToggles />
      <button type="button" aria-label="Help" onClick={() => setView({ isHelpOpen: true })}>
        <CircleQuestionMarkIcon />
        <span className="button-label">Help</span>
      </button>
    </>
  );
  return (
    <>
      {isProjector ? (
        tools
      ) : (
        <Popover trigger="More" label="More tools" className="page-tools" align="end" closesOnClick>
          {tools}
        </Popover>
      )}
      {openFile.input}
    </>
  );
}

/**
 * Toggles the component panel if the run has services. Otherwise, opens the builder with a minimal service scenario.
 */
function BuildButton(): ReactNode {
  const isOpen = useRun((state) => state.info !== undefined);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const isBuilding = useView((state) => state.isBuilding === true);
  return (
    <button
      type="button"
      disabled={!isOpen}
      aria-pressed={isBuilding}
      onClick={() => (hasServices ? setView({ isBuilding: !isBuilding }) : goTo("#/build"))}
    >
      <WorkflowIcon />
      <span className="button-label">Build</span>
    </button>
  );
}

/** Opens a parameter sweep of the current run. */
function SweepButton(): ReactNode {
  const isOpen = useRun((state) => state.info !== undefined);
  return (
    <button type="button" disabled={!isOpen} onClick={() => openSweep()}>
      <Grid3x3Icon />
      <span className="button-label">Sweep</span>
    </button>
  );
}

/**
 * Shows the run's most important finding, such as a violated check. It links to the inspector panel, except in
 * projector mode and in narrow windows, where that panel is not shown beside the run.
 */
function Result(): ReactNode {
  const hasReport = useRun((state) => state.report !== undefined);
  const isCompared = useCompared((state) => state.info !== undefined);
  const isProjector = useTheme((state) => state.isProjector);
  const isNarrow = useIsNarrow();
  return (
    <div className="head-result">
      <Suspense fallback={null}>
        {hasReport && <RunResult side={isCompared ? "A" : undefined} isLink={!isProjector && !isNarrow} />}
      </Suspense>
    </div>
  );
}

/** Shows the seed and fingerprint, which together identify a run. */
function Identity(): ReactNode {
  const seed = useRun((state) => state.info?.seed);
  const fingerprint = useFingerprint();
  if (seed === undefined) return null;
  return (
    <>
      <span className="datum">
        seed <Seed seed={seed} />
      </span>
      <span className="datum print">
        <span className="datum">
          fingerprint <b data-testid="fingerprint">{fingerprint.text}</b>
          {fingerprint.isKnown && <CopyButton text={fingerprint.text} itemName="fingerprint" />}
        </span>
      </span>
    </>
  );
}

/**
 * In class mode (a link that a teacher prepared for students), shows the controls to restart the run and to leave the
 * mode.
 */
function ClassModeControls(): ReactNode {
  const isClassMode = useView((state) => state.hide !== undefined);
  return <Suspense fallback={null}>{isClassMode && <ClassModeToolbar />}</Suspense>;
}

/** Reopens a hidden lesson. The button that hides it is in the lesson panel. */
function LessonToggle(): ReactNode {
  const isOpen = useView((state) => state.isLessonOpen);
  const isLesson = useLesson((state) => hasLesson(state) && state.intro === undefined);
  const isRunView = useView((state) => state.models === undefined);
  if (!isLesson || !isRunView || isOpen) return null;
  return (
    <button type="button" className="wide" onClick={() => setView({ isLessonOpen: true })}>
      <PanelLeftIcon />
      <span className="button-label">Lesson</span>
    </button>
  );
}

/** Toggles the map of consistency models, which replaces the run view. */
function ModelsButton({ className = "" }: { readonly className?: string }): ReactNode {
  const isOpen = useView((state) => state.models !== undefined);
  const hasRun = useRun((state) => state.info !== undefined);
  if (!hasRun) return null;
  return (
    <button
      type="button"
      className={className}
      aria-pressed={isOpen}
      onClick={() => (isOpen ? closeMap() : openMap())}
    >
      <NetworkIcon />
      <span className="button-label">Models</span>
    </button>
  );
}

/** Toggles the diagram in projector mode, where the topology view otherwise fills the screen. */
function DiagramToggle(): ReactNode {
  const isProjector = useTheme((state) => state.isProjector);
  const isOpen = useIsDiagramOpen();
  const isRunView = useView((state) => state.models === undefined);
  if (!isProjector || !isRunView) return null;
  return (
    <button
      type="button"
      className="wide projector"
      aria-pressed={isOpen}
      onClick={() => setView({ isDiagramOpen: !isOpen })}
    >
      <ChartGanttIcon />
      <span className="button-label">Diagram</span>
    </button>
  );
}

/**
 * Returns whether the diagram and the other views below the topology view are visible. Applies only to projector mode,
 * where the user can toggle them. By default, they are visible if the window is tall enough.
 */
export function useIsDiagramOpen(): boolean {
  const isTall = useIsTall();
  return useView((state) => state.isDiagramOpen) ?? isTall;
}
