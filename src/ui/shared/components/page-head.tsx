import type { ReactNode } from "react";
import { ThemeToggles } from "./theme-toggles.tsx";
import { Logo } from "./logo.tsx";
import "./page-head.css";

const PAGES = [
  ["#/gallery", "Gallery"],
  ["#/matrix", "Compare stores"],
  ["#/find", "Compare consistency models"],
  ["#/history", "Check a history"],
] as const;

interface Props {
  /** URL fragment of the current page, if it is one of the navigation links. */
  readonly currentHash?: string;
  readonly title?: string;
}

/** Header for pages without a run. */
export function PageHead({ currentHash, title }: Props): ReactNode {
  return (
    <header className="head page-head">
      <a className="mark" href="#/gallery" aria-label="Lightcone: the gallery">
        <Logo />
        <span>Lightcone</span>
      </a>
      {title !== undefined && (
        <>
          <span className="sep" />
          <h1>{title}</h1>
        </>
      )}
      <nav className="push" aria-label="Page">
        {PAGES.map(([hash, name]) => (
          <a
            key={hash}
            className="button"
            href={hash}
            aria-current={hash === currentHash ? "page" : undefined}
          >
            {name}
          </a>
        ))}
        <ThemeToggles />
      </nav>
    </header>
  );
}
