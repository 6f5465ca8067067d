import type { ReactNode } from "react";
import { create } from "zustand";
import { useSide } from "../../run/state/sides.ts";
import type { CallGroup } from "../../../session/index.ts";

/** Name of the system whose nodes the topology view shows, or "" to show all systems. */
export const useOpened = create<{ readonly name: string }>(() => ({ name: "" }));

export const openGroup = (name: string): void => useOpened.setState({ name });

/** Width of the "nodes" button and the space before it, in characters. */
export const OPEN_BUTTON_CHARS = 6;

interface Props {
  readonly group: CallGroup;
  readonly x: number;
  readonly y: number;
  readonly textSize: number;
  readonly anchor: "mid" | "end";
}

/** Button that switches the topology view to a system's nodes. */
export function OpenButton({ group: { name }, x, y, textSize, anchor }: Props): ReactNode {
  const { isMain } = useSide();
  const width = textSize * 3.6;
  return (
    <g
      className="call-open"
      // An SVG group cannot be a button element, so it gets the role and key handling instead.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-label={`Show nodes of ${name}${isMain ? "" : ", in run B"}`}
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
        nodes
      </text>
    </g>
  );
}
