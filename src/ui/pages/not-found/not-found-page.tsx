import type { ReactNode } from "react";
import { nearestName } from "../../../base/index.ts";
import { shownScenarios } from "../../shared/catalog/scenarios.ts";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { Logo } from "../../shared/components/logo.tsx";
import { runHash } from "../../shared/navigation/route.ts";
import "./not-found-page.css";

interface Props {
  readonly what: string;
  /** The requested scenario name, used to suggest the closest match. */
  readonly name?: string;
}

/** Error page for an invalid URL. */
export function NotFoundPage({ what, name }: Props): ReactNode {
  const nearest =
    name === undefined
      ? undefined
      : nearestName(
          name,
          shownScenarios.map((entry) => entry.name),
        );
  return (
    <>
      <header className="head">
        <a className="mark" href="#/gallery">
          <Logo />
          <span>Lightcone</span>
        </a>
      </header>
      <main className="unknown-page">
        <h1>{what}</h1>
        {nearest !== undefined && (
          <p>
            Did you mean <a href={runHash({ name: nearest })}>{nearest}</a>?
          </p>
        )}
        <p className="unknown-actions">
          <a className="button primary" href="#/gallery">
            See all scenarios
          </a>
          <OpenFile className="outline" />
        </p>
      </main>
    </>
  );
}
