import type { ReactNode } from "react";

/**
 * Defines the SVG patterns used by all drawings: `hatch` for faults and `hatch-candidate` for nodes that are candidates
 * in an election.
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
      </defs>
    </svg>
  );
}
