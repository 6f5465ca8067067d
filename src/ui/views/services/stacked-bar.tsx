import type { ReactNode } from "react";

interface Part {
  readonly name: string;
  readonly size: number;
  readonly text: string;
}

/** Draws a stacked bar with a legend. */
export function StackedBar({ parts }: { readonly parts: readonly Part[] }): ReactNode {
  return (
    <>
      <p className="time-bar" aria-hidden="true">
        {parts.map(({ name, size }) => (
          <i key={name} data-part={name} style={{ flexGrow: size }} />
        ))}
      </p>
      <ul className="time-parts">
        {parts.map(({ name, text }) => (
          <li key={name}>
            <i data-part={name} aria-hidden="true" />
            {name} {text}
          </li>
        ))}
      </ul>
    </>
  );
}
