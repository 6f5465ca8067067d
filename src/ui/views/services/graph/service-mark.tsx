import type { ReactNode } from "react";
import { pluralize } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/short-name.ts";
import type { CallGroup } from "../../../../session/index.ts";
import { GroupButton } from "../group-button.tsx";
import { OPEN_BUTTON_CHARS, OpenButton } from "../open-button.tsx";
import { NO_COUNTS, withoutTotals, describeStopped } from "../data/load-labels.ts";
import { QUEUE_WIDTH_FRACTION, ServiceRows } from "../charts/service-rows.tsx";
import type { Box } from "./graph-layout.ts";
import type { LoadNow } from "../data/use-load.ts";

interface Props extends LoadNow {
  readonly group: CallGroup;
  readonly box: Box;
  /** Flow width in pixels per request per second. */
  readonly scale: number;
  readonly textSize: number;
}

/**
 * Draws a service: a gate that represents its capacity, and one row per replica with a queue bar and a cell for each
 * concurrency slot.
 */
export function ServiceMark({ group, load, row, timeUs, box, scale, textSize: size }: Props): ReactNode {
  const now = load.service(group.name, row);
  const { waiting, busy, slots } = now;
  const isStale = load.isStale(group.nodes, timeUs);
  const capacity = isStale ? undefined : now.capacity;
  const queueLabel = isStale ? NO_COUNTS[0] : `${formatInteger(waiting)} queued`;
  const busyLabel = isStale ? "" : `${formatInteger(busy)} of ${pluralize(slots, "slot")} busy`;
  const maxChars = (box.x1 - box.x0) / (size * CHAR_WIDTH_EM);
  const capacityLabel = capacity === undefined ? "" : `capacity ≈ ${formatMean(capacity)}/s`;
  const stopped = describeStopped(load, group.nodes, timeUs).join(", ");
  const isShort = maxChars < 26;
  const name = shortName(group.name, isShort ? maxChars * 0.5 : 16);
  const status = [stopped, withoutTotals(stopped)].find(
    ({ length }) => name.length + length + OPEN_BUTTON_CHARS <= maxChars,
  );
  const slotsX = box.x0 + 8 + (box.x1 - box.x0 - 8) * QUEUE_WIDTH_FRACTION + 8;
  return (
    <>
      <Gate box={box} opening={(capacity ?? (now.served > 0 ? Infinity : 0)) * scale} />
      <GroupButton
        group={group}
        status={[stopped, queueLabel, busyLabel, capacityLabel].filter(Boolean).join(", ")}
        box={{ x0: box.x0 + 3, x1: box.x1 + 4, y0: box.y0 - 4, y1: Math.max(box.y1 + 4, box.y0 + 22) }}
      >
        <ServiceRows {...{ group, load, row, timeUs, now }} box={{ ...box, x0: box.x0 + 8 }} />
        <g style={{ fontSize: size }} className="flow-labels">
          <text x={box.x0 + 8} y={box.y0 - size * 1.95} className="halo">
            <tspan className="tb group-name">{name}</tspan>
            {stopped !== "" ? (
              <tspan dx={size * 0.5} className="tf tb">
                {status}
              </tspan>
            ) : (
              maxChars > 22 && <tspan dx={size * 0.5}>{capacityLabel}</tspan>
            )}
          </text>
          <text x={box.x0 + 8} y={box.y0 - size * 0.65} className="halo">
            {isStale && isShort ? NO_COUNTS[1] : waiting > 0 || !isShort ? queueLabel : ""}
          </text>
          <text
            x={isShort ? box.x1 : slotsX}
            y={box.y0 - size * 0.65}
            className={isShort ? "end halo" : "halo"}
          >
            {isShort
              ? waiting > 0 || isStale
                ? ""
                : `${formatInteger(busy)} of ${formatInteger(slots)}`
              : maxChars > 32 || isStale
                ? busyLabel
                : `${formatInteger(busy)} of ${formatInteger(slots)} busy`}
          </text>
        </g>
      </GroupButton>
      <OpenButton group={group} x={box.x1} y={box.y0 - size * 1.95} textSize={size} anchor="end" />
    </>
  );
}

/**
 * Draws a gate at the service's entrance. The height of its opening is the service's capacity, on the same scale as the
 * flow widths, so excess traffic visibly turns back. If the capacity is unknown but the service is completing requests,
 * the gate is fully open.
 */
function Gate({ box: { x0, y0, y1 }, opening }: { readonly box: Box; readonly opening: number }): ReactNode {
  const to = Math.min(y1 + 4, Math.max(y0 + 4, y0 + opening));
  return (
    <path className="gate" d={`M${x0} ${y0 - 11}V${y0 - 1}M${x0} ${to + 1}V${y1 + 12}`} aria-hidden="true" />
  );
}
