import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";

/** Shows a compared run's letter, line style and name. A uses a solid line and B a double line. */
export function RunName({ side }: { readonly side: "A" | "B" }): ReactNode {
  const name = useRun((state) => state.info?.branches.find(({ id }) => id === state.info?.branch)?.name);
  const seed = useRun((state) => state.info?.seed);
  return (
    <span className="run-name">
      <b>{side}</b>
      <svg width="20" height="8" aria-hidden="true">
        {side === "A" ? (
          <path className="run-a" d="M0 4h20" />
        ) : (
          <path className="run-b" d="M0 2.25h20M0 5.75h20" />
        )}
      </svg>
      {name} <span className="quiet">seed {seed}</span>
    </span>
  );
}
