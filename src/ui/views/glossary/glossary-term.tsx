import { Suspense, useRef, type ReactNode } from "react";
import { create } from "zustand";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { clampToWindow, positionPopover } from "../../shared/components/popover.tsx";
import type { Term } from "./terms.ts";
import "./terms.css";

const Explained = onDemand(async () => (await import("./term-definition.tsx")).TermDefinition);

const PANEL = "term-says";

/** The most recently clicked term. */
const useTerm = create<{ readonly term: Term | undefined }>(() => ({ term: undefined }));

interface Props {
  readonly term: Term;
  readonly children?: ReactNode;
}

/** Inline glossary term. Clicking it shows its definition in the {@link TermPanel}. */
export function GlossaryTerm({ term, children }: Props): ReactNode {
  return (
    <button
      type="button"
      className="term"
      popoverTarget={PANEL}
      onClick={({ currentTarget }) => {
        useTerm.setState({ term });
        positionPopover(currentTarget, document.getElementById(PANEL));
      }}
    >
      {children}
    </button>
  );
}

/** Popover for term definitions. Rendered outside the text because a paragraph cannot contain block elements. */
export function TermPanel(): ReactNode {
  const panel = useRef<HTMLDivElement>(null);
  const term = useTerm((state) => state.term);
  return (
    <div
      ref={panel}
      id={PANEL}
      popover="auto"
      className="popover term-says"
      onToggle={() => clampToWindow(panel.current)}
    >
      <Suspense fallback={null}>
        {term !== undefined && <Explained key={term.names[0]} term={term} />}
      </Suspense>
    </div>
  );
}
