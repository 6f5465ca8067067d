import type { ReactNode } from "react";
import { ThemeToggles } from "../../shared/components/theme-toggles.tsx";
import { Logo } from "../../shared/components/icons.tsx";
import "./page-head.css";

const PAGES = [
  ["#/gallery", "Gallery"],
  ["#/matrix", "Compare stores"],
  ["#/find", "Tell models apart"],
  ["#/history", "Judge a history"],
] as const;

interface Props {
  /** Its address, for a page that all others lead to. */
  readonly here?: string;
  readonly title?: string;
}

/** The header of pages without a run. */
export function PageHead({ here, title }: Props): ReactNode {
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
          <a key={hash} className="button" href={hash} aria-current={hash === here ? "page" : undefined}>
            {name}
          </a>
        ))}
        <ThemeToggles />
      </nav>
    </header>
  );
}
