import type { ReactNode } from "react";
import { useSide } from "../../run/state/sides.ts";
import type { CallGroup } from "./data/call-graph.ts";
import { openGroup } from "./opened-store.ts";

/** Letters of the button that opens a system, and of the space before it. */
export const OPEN = 5;

interface Props {
  readonly group: CallGroup;
  readonly x: number;
  readonly y: number;
  readonly textSize: number;
  readonly anchor: "mid" | "end";
}

/** Shows a system's nodes in the stage's place. */
export function OpenButton({ group: { name }, x, y, textSize, anchor }: Props): ReactNode {
  const { isPage } = useSide();
  const width = textSize * 3;
  return (
    <g
      className="call-open"
      // An SVG group cannot be a button element; role and keys make it one.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-label={`open ${name}${isPage ? "" : ", in run B"}`}
      onClick={() => openGroup(name)}
      onKeyDown={(event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        event.stopPropagation();
        openGroup(name);
      }}
    >
      <rect
        x={anchor === "mid" ? x - width / 2 : x - width + 4}
        y={y - textSize * 0.35 - 12}
        width={width}
        height={24}
        rx="4"
      />
      <text x={x} y={y} className={`${anchor} t2`} style={{ fontSize: textSize }}>
        open
      </text>
    </g>
  );
}
