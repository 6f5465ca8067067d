import { Suspense, type ReactElement, type ReactNode } from "react";
import { useVisit, type Visit } from "./shared/navigation/url.ts";
import { onDemand } from "./shared/components/on-demand.tsx";
import { Announcer } from "./shared/components/announcer.tsx";
import { useDeniedCopy } from "./shared/browser/copy-text.ts";
import { Hatches } from "./shared/components/hatches.tsx";
import { findScenario, firstScenario } from "./shared/catalog/scenarios.ts";
import { RunPage } from "./pages/run/run-page.tsx";
import { DropFile } from "./views/file-import/open-file.tsx";
import { Notices } from "./shared/notice/notices.tsx";
import { useRouteError } from "./shared/navigation/route-error-store.ts";
import { parseRoute, type Route } from "./shared/navigation/route.ts";
import { isEmbedded } from "./shared/navigation/is-embedded.ts";

// These pages load on demand so that they do not delay opening a run.
const GalleryPage = onDemand(async () => (await import("./pages/gallery/gallery-page.tsx")).GalleryPage);
const MatrixPage = onDemand(async () => (await import("./pages/matrix/matrix-page.tsx")).MatrixPage);
const FindPage = onDemand(async () => (await import("./pages/find-history/find-page.tsx")).FindPage);
const ThresholdPage = onDemand(
  async () => (await import("./pages/threshold/threshold-page.tsx")).ThresholdPage,
);
const FuzzPage = onDemand(async () => (await import("./pages/fuzz/fuzz-page.tsx")).FuzzPage);
const SweepPage = onDemand(async () => (await import("./pages/sweep/sweep-page.tsx")).SweepPage);
const AnswersPage = onDemand(async () => (await import("./pages/answers/answers-page.tsx")).AnswersPage);
const ClassPage = onDemand(async () => (await import("./pages/answers/class-page.tsx")).ClassPage);
const CoursePage = onDemand(async () => (await import("./pages/courses/course-page.tsx")).CoursePage);
const ExamPage = onDemand(async () => (await import("./pages/find-history/exam-page.tsx")).ExamPage);
const HistoryPage = onDemand(async () => (await import("./pages/history/history-page.tsx")).HistoryPage);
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
  const page =
    routeError?.visit === visit.count ? <NotFoundPage what={routeError.why} /> : renderRoute(route, visit);
  // The React `key` unmounts the previous page as soon as the user navigates. Otherwise, a run could keep playing while
  // the next page loads, and its constant updates would keep React from rendering that page.
  //
  // All run routes use the same key, so the run page stays mounted between scenarios. If the next scenario is invalid,
  // the current run is then still open.
  return <Suspense key={page?.type === RunPage ? "run" : route.page}>{page}</Suspense>;
}

function renderRoute(route: Route, visit: Visit): ReactElement | null {
  if (route.page === "gallery") return <GalleryPage />;
  if (route.page === "matrix") return <MatrixPage {...route} />;
  if (route.page === "find") return <FindPage {...route} />;
  if (route.page === "threshold") return <ThresholdPage key={visit.count} {...route} />;
  if (route.page === "fuzz") return <FuzzPage key={visit.count} {...route} />;
  if (route.page === "sweep") return <SweepPage key={visit.count} {...route} />;
  if (route.page === "answers") return <AnswersPage />;
  if (route.page === "course") return <CoursePage key={visit.count} {...route} />;
  if (route.page === "exam") return <ExamPage />;
  if (route.page === "history") return <HistoryPage key={visit.count} {...route} />;
  if (route.page === "handout") return <HandoutPage key={route.of} {...route} />;
  if (route.page === "class") return <ClassPage key={visit.count} {...route} />;
  const missing = describeMissingRoute(route);
  if (missing !== undefined) return <NotFoundPage {...missing} />;
  return route.page === "unknown" ? null : <RunPage route={route} visit={visit.count} />;
}

/** Describes the missing page or scenario of a route. Returns undefined if the route is valid. */
function describeMissingRoute(route: Route): { readonly what: string; readonly name?: string } | undefined {
  if (route.page === "unknown") return { what: `There is no page "${route.path}"` };
  return route.page === "run" && findScenario(route.name) === undefined
    ? { what: `There is no scenario "${route.name}"`, name: route.name }
    : undefined;
}
