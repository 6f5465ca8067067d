import { Component, Suspense, useEffect, type ReactElement, type ReactNode } from "react";
import { useVisit, type Visit } from "./shared/navigation/url.ts";
import { onDemand } from "./shared/components/on-demand.tsx";
import { Announcer } from "./shared/components/announcer.tsx";
import { useDeniedCopy } from "./shared/browser/copy-text.ts";
import { Hatches } from "./shared/components/hatches.tsx";
import { findScenario, firstScenario } from "./shared/catalog/scenarios.ts";
import { HomePage } from "./pages/home/home-page.tsx";
import { RunPage } from "./pages/run/run-page.tsx";
import { DropFile } from "./views/file-import/open-file.tsx";
import { Notices } from "./shared/notice/notices.tsx";
import { useRouteError } from "./shared/navigation/route-error-store.ts";
import { isRunRoute, parseRoute, type Route } from "./shared/navigation/route.ts";
import { dismiss } from "./shared/notice/notice-store.ts";
import { isEmbedded } from "./shared/navigation/is-embedded.ts";

// These pages load on demand so that they do not delay opening a run.
const LearnPage = onDemand(async () => (await import("./pages/learn/learn-page.tsx")).LearnPage);
const ConceptPage = onDemand(async () => (await import("./pages/concept/concept-page.tsx")).ConceptPage);
const CoursesPage = onDemand(async () => (await import("./pages/learn/courses-page.tsx")).CoursesPage);
const ExercisesPage = onDemand(async () => (await import("./pages/learn/exercises-page.tsx")).ExercisesPage);
const GlossaryPage = onDemand(async () => (await import("./pages/learn/glossary-page.tsx")).GlossaryPage);
const BuildPage = onDemand(async () => (await import("./pages/build/build-page.tsx")).BuildPage);
const AnalyzePage = onDemand(async () => (await import("./pages/analyze/analyze-page.tsx")).AnalyzePage);
const TeachPage = onDemand(async () => (await import("./pages/teach/teach-page.tsx")).TeachPage);
const WorkPage = onDemand(async () => (await import("./pages/work/work-page.tsx")).WorkPage);
const DocsPage = onDemand(async () => (await import("./pages/docs/docs-page.tsx")).DocsPage);
const MatrixPage = onDemand(async () => (await import("./pages/matrix/matrix-page.tsx")).MatrixPage);
const FindPage = onDemand(async () => (await import("./pages/find-history/find-page.tsx")).FindPage);
const ThresholdPage = onDemand(
  async () => (await import("./pages/threshold/threshold-page.tsx")).ThresholdPage,
);
const FuzzPage = onDemand(async () => (await import("./pages/fuzz/fuzz-page.tsx")).FuzzPage);
const RareEventPage = onDemand(
  async () => (await import("./pages/form-experiments/rare-event-page.tsx")).RareEventPage,
);
const ModelCheckPage = onDemand(
  async () => (await import("./pages/form-experiments/model-check-page.tsx")).ModelCheckPage,
);
const SweepPage = onDemand(async () => (await import("./pages/sweep/sweep-page.tsx")).SweepPage);
const AnswersPage = onDemand(async () => (await import("./pages/answers/answers-page.tsx")).AnswersPage);
const ClassPage = onDemand(async () => (await import("./pages/answers/class-page.tsx")).ClassPage);
const CoursePage = onDemand(async () => (await import("./pages/courses/course-page.tsx")).CoursePage);
const ExamPage = onDemand(async () => (await import("./pages/find-history/exam-page.tsx")).ExamPage);
const HistoryPage = onDemand(async () => (await import("./pages/history/history-page.tsx")).HistoryPage);
const QuizPage = onDemand(async () => (await import("./pages/quiz/quiz-page.tsx")).QuizPage);
const HandoutPage = onDemand(async () => (await import("./pages/handout/handout-page.tsx")).HandoutPage);
const NotFoundPage = onDemand(
  async () => (await import("./pages/not-found/not-found-page.tsx")).NotFoundPage,
);
const ManualCopyDialog = onDemand(
  async () => (await import("./shared/components/manual-copy-dialog.tsx")).ManualCopyDialog,
);
const EmbedPage = onDemand(async () => (await import("./pages/embed/embed-page.tsx")).EmbedPage);

/** Renders the page for the current URL, or an error page if the URL is invalid. */
export function App(): ReactNode {
  const isCopyDenied = useDeniedCopy((state) => state.denied !== undefined);
  return (
    <>
      <Notices />
      <Suspense fallback={null}>{isEmbedded ? <EmbedPage /> : <Page />}</Suspense>
      {!isEmbedded && <DropFile />}
      <Announcer />
      {isCopyDenied && (
        <Suspense fallback={null}>
          <ManualCopyDialog />
        </Suspense>
      )}
      <Hatches />
    </>
  );
}

function Page(): ReactNode {
  const visit = useVisit();
  const routeError = useRouteError((state) => state.routeError);
  const route = parseRoute(visit.hash, firstScenario?.name ?? "");
  const hasRun = isRunRoute(route);
  useEffect(() => {
    // These notices are about the run that the user has left.
    if (!hasRun) for (const subject of ["engine", "result", "end", "class"]) dismiss(subject);
  }, [hasRun]);
  const page =
    routeError?.visit === visit.count ? <NotFoundPage what={routeError.why} /> : renderRoute(route, visit);
  // The React `key` unmounts the previous page as soon as the user navigates. Otherwise, a run could keep playing while
  // the next page loads, and its constant updates would keep React from rendering that page.
  //
  // All run routes use the same key, so the run page stays mounted between scenarios. If the next scenario is invalid,
  // the current run is then still open.
  return (
    <Suspense key={page?.type === RunPage ? "workspace" : route.page}>
      <ErrorBoundary visit={visit}>{page}</ErrorBoundary>
    </Suspense>
  );
}

interface BoundaryProps {
  readonly visit: Visit;
  readonly children: ReactNode;
}

interface BoundaryState {
  readonly visit?: Visit;
  readonly error?: string | undefined;
}

/** Shows an error page until the next navigation if rendering throws, which would otherwise leave the window blank. */
class ErrorBoundary extends Component<BoundaryProps, BoundaryState> {
  override state: BoundaryState = {};

  static getDerivedStateFromProps({ visit }: BoundaryProps, state: BoundaryState): BoundaryState {
    return visit === state.visit ? state : { visit, error: undefined };
  }

  static getDerivedStateFromError(error: unknown): BoundaryState {
    return { error: error instanceof Error ? error.message : String(error) };
  }

  override render(): ReactNode {
    const { error } = this.state;
    return error === undefined ? this.props.children : <NotFoundPage what={`This page failed: ${error}`} />;
  }
}

function renderRoute(route: Route, visit: Visit): ReactElement {
  if (route.page === "run" && route.isFirst) return <HomePage route={route} visit={visit.count} />;
  if (isRunRoute(route))
    return route.page === "run" && findScenario(route.name) === undefined ? (
      <NotFoundPage what={`There is no scenario "${route.name}"`} name={route.name} />
    ) : (
      <RunPage route={route} visit={visit.count} />
    );
  switch (route.page) {
    case "learn":
      return <LearnPage />;
    case "concept":
      return <ConceptPage key={route.name} name={route.name} />;
    case "courses":
      return <CoursesPage {...route} />;
    case "exercises":
      return <ExercisesPage />;
    case "glossary":
      return <GlossaryPage {...route} />;
    case "build":
      return <BuildPage />;
    case "analyze":
      return <AnalyzePage />;
    case "teach":
      return <TeachPage />;
    case "work":
      return <WorkPage />;
    case "docs":
      return <DocsPage {...route} />;
    case "matrix":
      return <MatrixPage {...route} />;
    case "find":
      return <FindPage {...route} />;
    case "threshold":
      return <ThresholdPage key={visit.count} {...route} />;
    case "fuzz":
      return <FuzzPage key={visit.count} {...route} />;
    case "rare-event":
      return <RareEventPage key={visit.count} {...route} />;
    case "model-check":
      return <ModelCheckPage key={visit.count} {...route} />;
    case "sweep":
      return <SweepPage key={visit.count} {...route} />;
    case "answers":
      return <AnswersPage />;
    case "course":
      return <CoursePage key={visit.count} {...route} />;
    case "exam":
      return <ExamPage />;
    case "history":
      return <HistoryPage key={visit.count} {...route} />;
    case "quiz":
      return <QuizPage key={visit.count} {...route} />;
    case "handout":
      return <HandoutPage key={route.of} {...route} />;
    case "class":
      return <ClassPage key={visit.count} {...route} />;
    case "redirect":
      return <Redirect hash={route.hash} />;
    case "unknown":
      return <NotFoundPage what={`There is no page "${route.path}"`} />;
  }
}

/** Replaces the current history entry, so that Back does not return to the old URL. */
function Redirect({ hash }: { readonly hash: string }): ReactNode {
  useEffect(() => location.replace(hash), [hash]);
  return null;
}
