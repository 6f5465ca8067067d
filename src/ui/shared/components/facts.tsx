import type { ReactNode } from "react";
import { createUniqueKeys } from "./unique-keys.ts";

export interface Fact {
  readonly label: string;
  readonly value: ReactNode;
}

/** Renders one row per label and value. Skips a fact whose value is undefined. */
export function Facts({ facts }: { readonly facts: readonly Fact[] }): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <dl className="facts">
      {facts
        .filter(({ value }) => value !== undefined)
        .map(({ label, value }) => (
          <div key={uniqueKey(label)}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
