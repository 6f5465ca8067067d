import type { ReactNode } from "react";
import { nearestName } from "../../../base/index.ts";
import { shownScenarios } from "../../shared/catalog/scenarios.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { setSearchOpen } from "../../views/search/search-store.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import "./not-found-page.css";

interface Props {
  readonly what: string;
  /** The requested scenario name, used to suggest the closest match. */
  readonly name?: string;
  readonly suggestion?: { readonly label: string; readonly href: string };
}

/** Error page for an invalid URL. */
export function NotFoundPage({ what, name, suggestion = nearestScenario(name) }: Props): ReactNode {
  return (
    <>
      <SiteHeader />
      <main className="unknown-page page narrow">
        <h1>{what}</h1>
        {suggestion === undefined ? (
          <p>
            If someone sent you this link, check that it is complete, or ask for the file. Your drafts and
            saved runs are in <a href="#/work">My work</a>.
          </p>
        ) : (
          <p>
            Did you mean <a href={suggestion.href}>{suggestion.label}</a>?
          </p>
        )}
        <p className="actions">
          <a className="button primary" href="#/courses">
            See all lessons
          </a>
          <OutlineButton onClick={() => setSearchOpen(true)}>Search the site</OutlineButton>
          <OpenFile className="outline" />
        </p>
      </main>
    </>
  );
}

function nearestScenario(name: string | undefined): Props["suggestion"] {
  const names = shownScenarios.map((entry) => entry.name);
  const nearest = name === undefined ? undefined : nearestName(name, names);
  return nearest === undefined ? undefined : { label: nearest, href: `#/lesson/${nearest}` };
}
