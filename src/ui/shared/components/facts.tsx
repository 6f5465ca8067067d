import type { ReactNode } from "react";
import { createUniqueKeys } from "./unique-keys.ts";

export interface Fact {
  readonly label: string;
  readonly value: ReactNode;
  /** Whether the value gets its own row. Default: true if it is too long for one column. */
  readonly isLong?: boolean;
}

/** Renders label-value pairs in two columns. Long values span both. */
export function Facts({ facts }: { readonly facts: readonly Fact[] }): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <dl className="facts">
      {facts.map(({ label, value, isLong }) => (
        <div key={uniqueKey(label)} className={(isLong ?? isTooLong(label, value)) ? "long" : ""}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Renders the label-value rows in which a node's program reports its state. */
export function RowFacts({ rows }: { readonly rows: readonly (readonly [string, string])[] }): ReactNode {
  return <Facts facts={rows.map(([label, value]) => ({ label, value }))} />;
}

function isTooLong(label: string, value: ReactNode): boolean {
  return typeof value !== "string" || label.length + value.length > 17;
}
