import type { ReactNode } from "react";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import type { Term } from "./terms.ts";
import "./terms.css";

const TermDefinition = onDemand(async () => (await import("./term-definition.tsx")).TermDefinition);

interface Props {
  readonly term: Term;
  readonly children?: ReactNode;
}

/** An inline glossary term that opens its definition in a popover. */
export function GlossaryTerm({ term, children }: Props): ReactNode {
  return (
    <Popover trigger={children} triggerClass="term" label="Definition" className="term-definition">
      <TermDefinition term={term} />
    </Popover>
  );
}
