import type { KeyboardEvent, ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { TRANSACTION } from "../../../history/index.ts";
import { shortName, wrapWords } from "../../shared/components/fit-text.ts";
import { spokenName } from "../../run/data/groups.ts";
import {
  formatClientOperation,
  Operations,
  outcomeAt,
  type Operation,
  type Outcome,
} from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { countLabelLines } from "./client-strip.ts";
import { nameSizeIn, type Point } from "./layout/topology-layout.ts";

interface Props {
  readonly clients: readonly number[];
  readonly names: readonly string[];
  /** The text inside each client's square icon, by node ID: the client's name without its group prefix. */
  readonly marks: readonly string[];
  readonly points: readonly Point[];
  readonly selected: number;
  readonly isPhone: boolean;
  /**
   * Whether the run has several systems. That layout reserves a fixed space below each client for the label with its
   * latest operation. The label then always gets two lines, and keeps its full width on a phone.
   */
  readonly isGrouped: boolean;
  /** Width of the topology view, in pixels. Labels that would overflow are aligned to its edges. */
  readonly width: number;
  /** Height available to the clients. */
  readonly height: number;
  /** Side length of the square icon that represents a client, in pixels. */
  readonly side: number;
  readonly textSize: number;
  /** Called when the user activates a client's icon. If undefined, the icons are not interactive. */
  readonly onOpen: ((node: number, target: Element) => void) | undefined;
}

/** On a phone, labels are hidden above this many clients because they would cover the nodes. */
const MAX_LABELED_ON_PHONE = 4;

/** Number of characters that fit between the edge of the view and the nodes. */
const LABEL_CHARS = 15;
const LABEL_CHARS_ON_PHONE = 10;
/** Line height, as a multiple of the font size. */
const LINE = 1.2;

/** Draws clients as squares outside the cluster, each labeled with its latest operation and result. */
export function Clients(props: Props): ReactNode {
  const { clients, names, marks, points, selected, isGrouped, width, height, side, textSize, onOpen } = props;
  const isPhone = props.isPhone && !isGrouped;
  const sizeFor = (maxChars: number): number | undefined => nameSizeIn(side * 0.9, maxChars, side * 0.46);
  const common = sizeFor(Math.max(0, ...clients.map((id) => marks[id]!.length)));
  // Clients get small icons when many of them are packed together, which leaves no space for labels. The inspector
  // shows the details instead.
  const isDense = side < textSize * 1.5;
  const letters = isPhone ? LABEL_CHARS_ON_PHONE : LABEL_CHARS;
  const line = textSize * LINE;
  const lines =
    isGrouped || isDense
      ? clients.map(() => 2)
      : countLabelLines(
          clients.map((client) => points[client]),
          { side, height, line, above: common === undefined ? line : 0 },
        );
  return clients.map((client, index) => {
    const point = points[client];
    if (point === undefined) return null;
    // Choose the font size for the text inside the client's icon:
    //
    // - With one system, icons show full names. All icons use the size that fits the longest name.
    // - With several systems, icons omit the group prefix, which usually leaves just a number. Each icon is sized
    //   separately, so that one long name does not shrink all the numbers.
    const nameSize = marks === names ? common : sizeFor(marks[client]!.length);
    const edge = point.x < width / 2 ? 4 - point.x : width - 4 - point.x;
    return (
      <g key={client} transform={`translate(${point.x} ${point.y})`}>
        <Square
          name={names[client]!}
          mark={marks[client]!}
          side={side}
          nameSize={nameSize}
          isSelected={selected === client}
          onOpen={onOpen === undefined ? undefined : (target) => onOpen(client, target)}
        />
        {nameSize === undefined && !isDense && (
          <LabelLines
            lines={[
              shortName(marks[client]!, Math.max(letters, availableChars(point, points, textSize, width))),
            ]}
            y={-side / 2 - textSize * 0.5}
            {...{ textSize, edge, isPhone }}
            classOf={() => "tb"}
          />
        )}
        {!isDense && lines[index]! > 0 && (!isPhone || clients.length <= MAX_LABELED_ON_PHONE) && (
          <ClientLabel
            client={client}
            y={side / 2 + textSize * LINE}
            textSize={textSize}
            edge={edge}
            isPhone={isPhone}
            maxChars={letters}
            maxLines={lines[index]!}
          />
        )}
      </g>
    );
  });
}

/** Space taken by a node and its label, in pixels. */
const NODE_EXTENT_PX = 110;

/** Returns the number of characters that fit between the edge of the view and the nearest node at this height. */
function availableChars({ x, y }: Point, points: readonly Point[], textSize: number, width: number): number {
  const isLeft = x < width / 2;
  const space = points
    .filter((other) => Math.abs(other.y - y) < NODE_EXTENT_PX && (isLeft ? other.x > x : other.x < x))
    .reduce((min, other) => Math.min(min, isLeft ? other.x : width - other.x), width / 2);
  return (space - NODE_EXTENT_PX) / ((textSize - 1) * CHAR_WIDTH);
}

interface SquareProps {
  readonly name: string;
  readonly mark: string;
  readonly side: number;
  /** Font size of the name, or undefined if the name is drawn above the square. */
  readonly nameSize: number | undefined;
  readonly isSelected: boolean;
  readonly onOpen: ((target: Element) => void) | undefined;
}

function Square({ name, mark, side, nameSize, isSelected, onOpen }: SquareProps): ReactNode {
  const { isMain } = useSide();
  const onKeyDown = (event: KeyboardEvent<SVGGElement>): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    onOpen?.(event.currentTarget);
  };
  const shapes = (
    <>
      {isSelected && (
        <rect
          className="node-selected"
          x={-side / 2 - 6}
          y={-side / 2 - 6}
          width={side + 12}
          height={side + 12}
        />
      )}
      <rect className="client-square" x={-side / 2} y={-side / 2} width={side} height={side} />
      {(nameSize === undefined || mark !== name) && <title>{name}</title>}
      {nameSize !== undefined && (
        <text className="mid tb node-name" y={nameSize * 0.36} style={{ fontSize: nameSize }}>
          {mark}
        </text>
      )}
    </>
  );
  if (onOpen === undefined) return <g aria-hidden="true">{shapes}</g>;
  return (
    <g
      className="client-mark"
      // An SVG group cannot be a button element, so it gets the role and key handling instead.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="button"
      tabIndex={0}
      aria-haspopup={isMain && isSelected ? "menu" : undefined}
      aria-label={`${spokenName(name, mark)}${!isMain ? ", in run B" : isSelected ? ": operations" : ""}`}
      onClick={(event) => onOpen(event.currentTarget)}
      onKeyDown={onKeyDown}
    >
      {shapes}
    </g>
  );
}

interface ClientLabelProps {
  readonly client: number;
  readonly y: number;
  readonly textSize: number;
  /**
   * Horizontal offset, in pixels, from the center of the client's icon to the nearer side of the topology view. It is
   * negative for the left side.
   */
  readonly edge: number;
  /**
   * Whether the phone layout is in use. If so, the label is always aligned to the nearer side of the topology view
   * instead of being centered under the client.
   */
  readonly isPhone: boolean;
  /** Maximum characters per line. */
  readonly maxChars: number;
  /** Maximum number of lines. */
  readonly maxLines: number;
}

function ClientLabel({
  client,
  y,
  textSize,
  edge,
  isPhone,
  maxChars,
  maxLines,
}: ClientLabelProps): ReactNode {
  const data = useRun((state) => state.data);
  const event = usePlayhead((state) => state.event);
  // Subscribe to whole milliseconds, the resolution of the label, to avoid needless renders.
  const timeMs = usePlayhead((state) => Math.floor(state.timeUs / 1_000));
  const list = data?.operations.ofNode(client) ?? [];
  const operation = list[Operations.countUntil(list, event) - 1];
  if (operation === undefined) return null;
  const outcome = outcomeAt(operation, event);
  const resultLines =
    maxLines === 1
      ? []
      : wrapWords(
          formatResult(operation, event, timeMs, isPhone || maxLines === 2),
          maxChars,
          maxLines > 2 ? 2 : 1,
        );
  // The inspector and the history show any text that is truncated here.
  const requestLines = wrapWords(formatRequest(operation, outcome), maxChars, maxLines - resultLines.length);
  const classOf = (line: number): string => (line < requestLines.length ? "t2" : "t3");
  return (
    <LabelLines lines={[...requestLines, ...resultLines]} {...{ y, textSize, edge, isPhone, classOf }} />
  );
}

interface LinesProps extends Pick<ClientLabelProps, "y" | "textSize" | "edge" | "isPhone"> {
  readonly lines: readonly string[];
  readonly classOf: (line: number) => string;
}

/** Draws lines centered on a client's square, or aligned to the edge of the view if they would overflow. */
function LabelLines({ lines, y, textSize, edge, isPhone, classOf }: LinesProps): ReactNode {
  const longest = Math.max(...lines.map(({ length }) => length));
  const isCentered = !isPhone && longest * (textSize - 1) * CHAR_WIDTH <= Math.abs(edge) * 2;
  const anchor = isCentered ? "mid" : edge < 0 ? "" : "end";
  return lines.map((line, index) => (
    <text
      // The lines of a label have no IDs, so use the array index as the React key.
      // oxlint-disable-next-line react/no-array-index-key
      key={index}
      className={`${anchor} ${classOf(index)} halo`}
      x={isCentered ? 0 : edge}
      y={y + index * textSize * LINE}
      style={{ fontSize: textSize - 1 }}
    >
      {line}
    </text>
  ));
}

/** Average character width, as a fraction of the font size. */
const CHAR_WIDTH = 0.54;

/** Formats a request. A transaction wraps only between its steps. */
function formatRequest(operation: Operation, outcome: Outcome): string {
  const text = formatClientOperation(operation, outcome);
  return operation.f === TRANSACTION ? text.replaceAll(/(?<!,) /g, "\u00A0") : text;
}

/** Formats a duration with a nonbreaking space before the unit. */
const formatNonbreakingTime = (us: number): string => formatTime(us).replaceAll(" ", "\u00A0");

function formatResult(operation: Operation, event: number, timeMs: number, isShort: boolean): string {
  const outcome = outcomeAt(operation, event);
  if (outcome === "open") {
    const waitedMs = timeMs - Math.floor(operation.invokeUs / 1_000);
    return waitedMs > 0 ? `pending ${formatNonbreakingTime(waitedMs * 1_000)}` : "pending";
  }
  if (outcome === "ok") return `ok, ${formatNonbreakingTime(operation.completeUs - operation.invokeUs)}`;
  if (outcome === "info") return isShort ? "unknown" : "outcome unknown";
  return operation.error === undefined ? "fail" : `fail: ${operation.error}`;
}
