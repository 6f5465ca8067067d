import { useEffect, type ReactNode } from "react";
import { Diagrams, Topologies } from "../run/run-tab.tsx";
import { findScenario, firstScenario } from "../../shared/catalog/scenarios.ts";
import { EngineStopped } from "../run/engine-stopped.tsx";
import { InputErrors } from "../run/input-errors-on-demand.tsx";
import { RunResult } from "../../views/common/run-result.tsx";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { Logo } from "../../shared/components/logo.tsx";
import { useVisit } from "../../shared/navigation/url.ts";
import { useRouteError } from "../../shared/navigation/route-error-store.ts";
import { isRunRoute, parseRoute, type RunRoute } from "../../shared/navigation/route.ts";
import { useOpenRoute } from "../open-run/open-route.ts";
import { Picture } from "../../views/lesson/lesson-tab.tsx";
import { useView } from "../../run/state/view-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useKeys } from "../../views/playback/keys.ts";
import { PlaybackBar } from "../../views/playback/playback-bar.tsx";
import { connectToHost } from "./host-page.ts";
import "./embed-page.css";

/** Renders a run inside an iframe: a lesson's picture or the topology and diagram, with playback controls. */
export function EmbedPage(): ReactNode {
  const visit = useVisit();
  const routeError = useRouteError((state) => state.routeError);
  useEffect(connectToHost, []);
  const route = parseRoute(visit.hash, firstScenario?.name ?? "");
  const isRun = isRunRoute(route);
  const runExists = isRun && (route.page !== "run" || findScenario(route.name) !== undefined);
  const why =
    routeError?.visit === visit.count
      ? routeError.why
      : runExists
        ? undefined
        : "There is no run at this URL";
  return (
    <div className="embed stack">
      {why === undefined && isRun ? (
        <Run route={route} visit={visit.count} />
      ) : (
        <main className="center pane">
          <h1>{why}</h1>
          <LinkToApp />
        </main>
      )}
    </div>
  );
}

function Run({ route, visit }: { readonly route: RunRoute; readonly visit: number }): ReactNode {
  const phase = useRun((state) => state.phase);
  const title = useRun((state) => state.info?.title ?? "Opening…");
  const isLesson = useView((state) => state.workspace === "lesson");
  useKeys(useIsPhone());
  useOpenRoute(route, visit);
  return (
    <>
      <section className="embed-result" aria-label="Result">
        <RunResult />
      </section>
      <main className="center pane">
        <h1 className="visually-hidden">{title}</h1>
        <InputErrors />
        {phase === "bug" ? <EngineStopped /> : isLesson ? <Picture hasTools={false} /> : <Topologies />}
        {!isLesson && (
          <div className="views stack">
            <Diagrams />
          </div>
        )}
      </main>
      <div className="embed-foot">
        <PlaybackBar compact={isLesson} />
        <LinkToApp />
      </div>
    </>
  );
}

/** Links to the same run in the full web app. */
function LinkToApp(): ReactNode {
  const { hash } = useVisit();
  const page = location.href.replace(/[?#].*$/, "");
  return (
    <nav className="embed-link" aria-label="Lightcone">
      <a href={page + (hash === "" ? "#/" : hash)} target="_blank" rel="noreferrer">
        <Logo />
        Open in Lightcone
      </a>
    </nav>
  );
}
