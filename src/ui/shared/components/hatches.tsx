import type { ReactNode } from "react";

/**
 * Defines what all drawings share: the patterns `hatch` for faults and `hatch-candidate` for nodes that are candidates
 * in an election, and the marker `arrow-tip`.
 */
export function Hatches(): ReactNode {
  return (
    <svg width="0" height="0" style={{ position: "absolute" }} aria-hidden="true">
      <defs>
        <pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="1.25" height="6" fill="var(--fault)" />
        </pattern>
        <pattern
          id="hatch-candidate"
          width="4"
          height="4"
          patternUnits="userSpaceOnUse"
          patternTransform="rotate(45)"
        >
          <rect width="2.25" height="4" fill="var(--candidate)" />
        </pattern>
        <marker
          id="arrow-tip"
          viewBox="0 0 8 8"
          refX="7"
          refY="4"
          markerWidth="7"
          markerHeight="7"
          orient="auto"
        >
          <path d="M0 0.5L7.5 4L0 7.5z" fill="var(--ink-2)" />
        </marker>
      </defs>
    </svg>
  );
}
