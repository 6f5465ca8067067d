import { useLayoutEffect, type ComponentProps, type ReactNode } from "react";
import { useVisit } from "../../shared/navigation/url.ts";
import { SiteHeader } from "./site-header.tsx";
import "./site-page.css";

/** The scroll position of each page that the user has visited, by URL fragment. */
const scrollPositions = new Map<string, number>();

interface Props extends Pick<ComponentProps<typeof SiteHeader>, "place"> {
  readonly title: string;
  /** A sentence below the title. Without one, the title is only for screen readers. */
  readonly lead?: ReactNode;
  readonly children: ReactNode;
}

/** The layout of a page that lists lessons, tools or saved work. */
export function SitePage({ place, title, lead, children }: Props): ReactNode {
  const { hash } = useVisit();
  useLayoutEffect(() => {
    scrollTo({ top: scrollPositions.get(hash) ?? 0 });
    const onScroll = (): void => {
      if (location.hash === hash) scrollPositions.set(hash, scrollY);
    };
    addEventListener("scroll", onScroll, { passive: true });
    return () => removeEventListener("scroll", onScroll);
  }, [hash]);
  return (
    <>
      <SiteHeader place={place} />
      <main className="site-page">
        {lead === undefined ? (
          <h1 className="visually-hidden">{title}</h1>
        ) : (
          <header>
            <h1>{title}</h1>
            <p>{lead}</p>
          </header>
        )}
        {children}
      </main>
    </>
  );
}

interface SectionProps {
  readonly title: string;
  readonly description?: string | undefined;
  /** Content at the end of the heading's line, followed by `links`, which maps labels to URLs. */
  readonly actions?: ReactNode;
  readonly links?: Readonly<Record<string, string>>;
  readonly children: ReactNode;
}

export function SiteSection({ title, description, actions, links, children }: SectionProps): ReactNode {
  return (
    <section className="site-section" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {description !== undefined && <p>{description}</p>}
        {(actions ?? links) !== undefined && (
          <div>
            {actions}
            {Object.entries(links ?? {}).map(([label, href]) => (
              <SiteLink key={href} {...{ href, label }} />
            ))}
          </div>
        )}
      </header>
      {children}
    </section>
  );
}

function SiteLink({ href, label }: { readonly href: string; readonly label: string }): ReactNode {
  return (
    <a className="site-link" href={href}>
      {label}
    </a>
  );
}

interface CardProps {
  readonly title: string;
  readonly description: string;
  /** Makes the title a link. */
  readonly href?: string;
  readonly children?: ReactNode;
}

/** An entry of a `site-cards` list. */
export function SiteCard({ title, description, href, children }: CardProps): ReactNode {
  return (
    <li className="site-card stack">
      <h3>{href === undefined ? title : <SiteLink href={href} label={title} />}</h3>
      <p>{description}</p>
      {children}
    </li>
  );
}
