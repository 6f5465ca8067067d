import type { KeyboardEvent, MouseEvent, ReactNode } from "react";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { selectOn, useSide } from "../../run/state/sides.ts";
import type { CallGroup } from "../../../session/index.ts";
import type { Box } from "./graph/graph-layout.ts";

interface Props {
  readonly group: CallGroup;
  /** The group's current status, for screen readers. */
  readonly status: string;
  readonly box: Box;
  readonly children: ReactNode;
}

const SAMPLE_NOTE =
  "The queue length is sampled every 100 ms (less often after 10 minutes), so it can differ from the exact value in the node inspector.";

/**
 * Makes a group in the topology view clickable. The first click selects it, and clicking a selected system opens its
 * fault menu.
 */
export function GroupButton({ group, status, box, children }: Props): ReactNode {
  const { name, kind } = group;
  const side = useSide();
  const isSelected = useSelection(({ selection }) => selection.kind === "group" && selection.name === name);
  const hasFaults = side.isMain && isSelected && kind !== "clients";
  const open = ({ currentTarget }: MouseEvent | KeyboardEvent): void => {
    if (hasFaults) openFaultMenu({ kind: "system", name }, currentTarget);
    else selectOn(side, { kind: "group", name });
  };
  return (
    <g className={`call-group ${isSelected ? "selected" : ""}`} data-group={name}>
      {/* The button's accessible name already contains this text. */}
      <g aria-hidden="true">{children}</g>
      <g
        className="call-press"
        // An SVG group cannot be a button element, so it gets the role and key handling instead.
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="button"
        tabIndex={0}
        aria-haspopup={hasFaults ? "menu" : undefined}
        aria-label={`${name}, ${status}${!side.isMain ? ", in run B" : hasFaults ? ": faults" : ""}`}
        onClick={open}
        onKeyDown={(event) => {
          if (event.key !== "Enter" && event.key !== " ") return;
          event.preventDefault();
          event.stopPropagation();
          open(event);
        }}
      >
        {kind !== "clients" && kind !== "load-balancer" && kind !== "store" && <title>{SAMPLE_NOTE}</title>}
        <rect
          className="call-hit"
          x={box.x0}
          y={box.y0}
          width={box.x1 - box.x0}
          height={box.y1 - box.y0}
          rx="4"
        />
      </g>
    </g>
  );
}
