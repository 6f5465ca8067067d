import { memo, useContext, type ReactNode } from "react";
import { clamp } from "../../../base/index.ts";
import {
  contactOf,
  formatSuccess,
  isAboutRoles,
  isStaleRead,
  Operations,
  violatingOperations,
  type RunData,
  type RunInfo,
} from "../../../session/index.ts";
import { nameInGroup } from "../../run/data/groups.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { shortName, wrapWords, textWidth } from "../../shared/components/fit-text.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { Lines, type Line } from "./label.tsx";
import { Arrowhead, Cross } from "./links.tsx";
import { IsFigure, Pressable } from "./pressable.tsx";
import { fractionAtWall, pointBetween, type Place, type Scene } from "./scene.ts";
import { usePress } from "./use-press.ts";
import { describeResult } from "./value-labels.ts";

export interface NodeProps {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly node: number;
  readonly scene: Scene;
}

/** Draws a client as a square, with a line to the replica that it called last and the result of that operation. */
export const Client = memo(function Client({ info, data, node, scene }: NodeProps): ReactNode {
  useRun((state) => state.version);
  const list = data.operations.ofNode(node);
  // Replicas show the values of the frame, which lags the playhead. Clients must show the same instant.
  const operation = useRun(({ frame }) => list[Operations.countUntil(list, frame?.event ?? -1) - 1]);
  // Once the operation has completed, later events change nothing here.
  const event = useRun(({ frame }) => Math.min(frame?.event ?? -1, operation?.completeEvent ?? -1));
  const isQuestionPending = useLesson(isWithheld);
  const { isSelected, ...press } = usePress({ kind: "node", node }, { kind: "node", node });
  const place = scene.places[node]!;
  const { x, y, r, labelWidth, lines = 3 } = place;
  const { name } = info.nodes[node]!;
  const mark = name.length > 12 ? shortName(nameInGroup(info.nodes[node]!), 12) : name;
  const half = Math.max(r, textWidth(mark) / 2 + 5);
  const mask = useContext(IsFigure) && isAboutRoles(info) && { f: "", endpoint: "Request", isOpaque: true };
  const shown = operation && { ...operation, ...mask };
  const result = shown && describeResult(shown, event, !isQuestionPending && isStaleRead(info, data, shown));
  const checks = useRun(({ report }) => (isQuestionPending ? undefined : report?.checks)) ?? [];
  const isViolation = result?.tone === "ok" && violatingOperations({ data }, checks).has(operation!);
  const flag = isViolation && { detail: `${formatSuccess(shown!)} (anomaly)`, tone: "stale" };
  const { headline = "", detail = "", tone = "idle" } = { ...result, ...flag };
  const detailChars = Math.floor(labelWidth / textWidth("x"));
  const isLong = detail.length > detailChars;
  // A large headline leaves space for only one more line.
  const size = clamp(
    labelWidth / textWidth(headline, 1),
    13,
    tone === "pending" || isLong || lines < 3 ? 14 : 20,
  );
  const maxChars = Math.floor(labelWidth / textWidth("x", size) + 0.01);
  const wrap = (text: string): string[] => wrapWords(text, maxChars, Math.min(2, lines));
  // If space is short, the value matters more than its key.
  const headlines = wrap(wrap(headline).at(-1)!.endsWith("…") ? headline.replace(/ \S+ = /, " ") : headline);
  // Success is the only outcome that is clear without its caption.
  const brief = { ok: "", stale: isViolation ? formatSuccess(shown!) : "stale" }[tone] ?? detail;
  const details = wrapWords(isLong ? brief : detail, detailChars, lines - headlines.length);
  // Keep the result inside the scene, and on the client's side of a wall.
  const extent =
    Math.max(...headlines.map((text) => textWidth(text, size)), ...details.map((text) => textWidth(text))) /
    2;
  const wallXs = scene.walls.filter(({ y0, y1 }) => y >= y0 && y <= y1).map((wall) => wall.x);
  const min = Math.max(0, ...wallXs.filter((at) => at < x).map((at) => at + 10));
  const max = Math.min(scene.width, ...wallXs.filter((at) => at > x).map((at) => at - 10));
  const textX = Math.max(min + extent, Math.min(max - extent, x)) - x;
  const contact = operation === undefined ? -1 : contactOf(data, operation, event);
  const to = scene.places[contact];
  const isResponse = tone === "ok" || tone === "stale";
  // An arrow from a node that has crashed since it responded would suggest that it still serves requests.
  const isOutdated = usePlayhead(
    (now) => isResponse && to !== undefined && data.nodes.at(contact, now.event).status === "down",
  );
  return (
    <g className={`caller is-${tone}`}>
      {to !== undefined && !isOutdated && <CallLine from={place} {...{ to, scene, isResponse }} />}
      <g transform={`translate(${x} ${y})`}>
        <Pressable className="client-mark" label={press.hasMenu ? `${name}: operations` : name} {...press}>
          <title>{name}</title>
          {isSelected && (
            <rect
              className="node-selected"
              x={-half - 5}
              y={-r - 5}
              width={2 * half + 10}
              height={2 * r + 10}
              rx="6"
            />
          )}
          <rect className="client-square" x={-half} y={-r} width={2 * half} height={2 * r} rx="3" />
          <text className="mid tb node-name" y="4">
            {mark}
          </text>
        </Pressable>
        {headlines.map((text, index) => (
          <text
            key={text}
            className="mid tb halo client-result"
            x={textX}
            y={r + 5 + size + index * 15}
            style={{ fontSize: size }}
          >
            {text}
          </text>
        ))}
        <Lines
          lines={details.map((text): Line => [text, "t2"])}
          x={textX}
          y={r + 5 + size + headlines.length * 15}
        />
      </g>
    </g>
  );
});

interface CallLineProps {
  readonly from: Place;
  readonly to: Place;
  readonly scene: Scene;
  /** Whether the replica has responded. The arrow then points at the client. */
  readonly isResponse: boolean;
}

function CallLine({ from, to, scene, isResponse }: CallLineProps): ReactNode {
  const blockedAt = fractionAtWall(from, to, scene.walls);
  // The response arrived before the partition began.
  if (isResponse && blockedAt !== undefined) return null;
  // The line begins at the border of the client's square, which is farther away toward a corner.
  const [dx, dy] = [Math.abs(to.x - from.x), Math.abs(to.y - from.y)];
  const square = { ...from, r: (from.r * Math.hypot(dx, dy)) / (Math.max(dx, dy) || 1) };
  const [start, end] = [pointBetween(square, to, 0), pointBetween(from, to, blockedAt ?? 1)];
  return (
    <g className="client-line">
      <line x1={start.x} y1={start.y} x2={end.x} y2={end.y} />
      {blockedAt !== undefined ? (
        <Cross at={end} />
      ) : isResponse ? (
        <Arrowhead from={end} to={start} />
      ) : (
        <Arrowhead from={start} to={end} />
      )}
    </g>
  );
}

/** Draws many clients as one stack of squares with their count, centered on the origin. */
export function ClientStack({ count, r }: { readonly count: number; readonly r: number }): ReactNode {
  return (
    <>
      {count > 1 && (
        <rect className="client-square behind" x={5 - r} y={-5 - r} width={2 * r} height={2 * r} rx="3" />
      )}
      <rect className="client-square" x={-r} y={-r} width={2 * r} height={2 * r} rx="3" />
      <text className="mid tb" y="4">
        {count > 0 ? formatInteger(count) : "+"}
      </text>
    </>
  );
}
