import { Component, useEffect, type FunctionComponent, type ReactElement, type ReactNode } from "react";
import { useVisit, type Visit } from "./shared/navigation/url.ts";
import { onDemand } from "./shared/components/on-demand.tsx";
import { Announcer } from "./shared/components/announcer.tsx";
import { useDeniedCopy } from "./shared/browser/copy-text.ts";
import { Hatches } from "./shared/components/hatches.tsx";
import { findScenario, firstScenario } from "./shared/catalog/scenarios.ts";
import { HomePage } from "./pages/home/home-page.tsx";
// The styles of the tabs load later, and must override these.
import "./pages/run/lab.css";
import { DropFile } from "./views/file-import/open-file.tsx";
import { Notices } from "./shared/notice/notices.tsx";
import { useRouteError } from "./shared/navigation/route-error-store.ts";
import { isRunRoute, parseRoute, type Route, type RunRoute } from "./shared/navigation/route.ts";
import { dismiss } from "./shared/notice/notice-store.ts";
import { isEmbedded } from "./shared/navigation/is-embedded.ts";

type SiteRoute = Exclude<Route, RunRoute | { page: "unknown" }>;

/** These pages load on demand so that they do not delay opening a run. Each receives its route as props. */
const PAGES: { readonly [Name in SiteRoute["page"]]: FunctionComponent<SiteRoute & { page: Name }> } = {
  learn: onDemand(async () => (await import("./pages/learn/learn-page.tsx")).LearnPage),
  concept: onDemand(async () => (await import("./pages/concept/concept-page.tsx")).ConceptPage),
  courses: onDemand(async () => (await import("./pages/learn/courses-page.tsx")).CoursesPage),
  exercises: onDemand(async () => (await import("./pages/learn/exercises-page.tsx")).ExercisesPage),
  glossary: onDemand(async () => (await import("./pages/learn/glossary-page.tsx")).GlossaryPage),
  outages: onDemand(async () => (await import("./pages/outages/outages-page.tsx")).OutagesPage),
  outage: onDemand(async () => (await import("./pages/outages/outage-page.tsx")).OutagePage),
  build: onDemand(async () => (await import("./pages/build/build-page.tsx")).BuildPage),
  analyze: onDemand(async () => (await import("./pages/analyze/analyze-page.tsx")).AnalyzePage),
  teach: onDemand(async () => (await import("./pages/teach/teach-page.tsx")).TeachPage),
  work: onDemand(async () => (await import("./pages/work/work-page.tsx")).WorkPage),
  docs: onDemand(async () => (await import("./pages/docs/docs-page.tsx")).DocsPage),
  study: onDemand(async () => (await import("./pages/study/study-page.tsx")).StudyPage),
  find: onDemand(async () => (await import("./pages/find-history/find-page.tsx")).FindPage),
  threshold: onDemand(async () => (await import("./pages/threshold/threshold-page.tsx")).ThresholdPage),
  fuzz: onDemand(async () => (await import("./pages/fuzz/fuzz-page.tsx")).FuzzPage),
  "rare-event": onDemand(
    async () => (await import("./pages/form-experiments/rare-event-page.tsx")).RareEventPage,
  ),
  "scaled-run": onDemand(
    async () => (await import("./pages/form-experiments/scaled-run-page.tsx")).ScaledRunPage,
  ),
  "model-check": onDemand(
    async () => (await import("./pages/form-experiments/model-check-page.tsx")).ModelCheckPage,
  ),
  sweep: onDemand(async () => (await import("./pages/sweep/sweep-page.tsx")).SweepPage),
  answers: onDemand(async () => (await import("./pages/answers/answers-page.tsx")).AnswersPage),
  class: onDemand(async () => (await import("./pages/answers/class-page.tsx")).ClassPage),
  course: onDemand(async () => (await import("./pages/courses/course-page.tsx")).CoursePage),
  exam: onDemand(async () => (await import("./pages/find-history/exam-page.tsx")).ExamPage),
  history: onDemand(async () => (await import("./pages/history/history-page.tsx")).HistoryPage),
  quiz: onDemand(async () => (await import("./pages/quiz/quiz-page.tsx")).QuizPage),
  handout: onDemand(async () => (await import("./pages/handout/handout-page.tsx")).HandoutPage),
  describe: onDemand(async () => (await import("./pages/describe/describe-page.tsx")).DescribePage),
  import: onDemand(async () => (await import("./pages/import/import-page.tsx")).ImportPage),
  redirect: Redirect,
};

/** Pages that stay mounted when only their parameters change. Every other page starts afresh on each navigation. */
const KEEPS_STATE: ReadonlySet<Route["page"]> = new Set(["courses", "glossary", "docs", "find"]);

const RunPage = onDemand(async () => (await import("./pages/run/run-page.tsx")).RunPage);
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
      {isEmbedded ? <EmbedPage /> : <Page />}
      {!isEmbedded && <DropFile />}
      <Announcer />
      {isCopyDenied && <ManualCopyDialog />}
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
  // All run routes use the same key, so the run page stays mounted between scenarios. If the next scenario is invalid,
  // the current run is then still open.
  return (
    <ErrorBoundary key={page.type === RunPage ? "workspace" : route.page} visit={visit}>
      {page}
    </ErrorBoundary>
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
  if (route.page === "unknown") return <NotFoundPage what={`There is no page "${route.path}"`} />;
  const SitePage = PAGES[route.page] as FunctionComponent<SiteRoute>;
  return <SitePage key={KEEPS_STATE.has(route.page) ? undefined : visit.count} {...route} />;
}

/** Replaces the current history entry, so that Back does not return to the old URL. */
function Redirect({ hash }: { readonly hash: string }): ReactNode {
  useEffect(() => location.replace(hash), [hash]);
  return null;
}
