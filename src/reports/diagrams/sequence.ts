/** The sequence diagram of one request. */
import { formatTime } from "../../base/index.ts";
import { DASH_ARRAYS, type RequestSequence, type SequenceMessage } from "../../session/index.ts";
import { box, erase, figureSvg, fill, stroke, text, widthOf } from "../svg.ts";
import { arrowhead, labelOf, toMermaidText, type Diagram } from "./diagram.ts";

const ARROWS = { call: "->>", response: "-->>", message: "-)", lost: "-x" } as const;
const MARGIN = 16;
const HEAD_HEIGHT = 28;
const ROW_HEIGHT = 28;
/** The indent of a `par` block within another one. */
const INDENT = 5;

export function sequenceDiagram(sequence: RequestSequence): Diagram {
  const title = `Sequence diagram of a request that starts at ${formatTime(sequence.startUs)}`;
  return { title, mermaid: toMermaid(sequence), svg: draw(title, sequence) };
}

function captionOf({ text: own, afterUs }: SequenceMessage): string {
  return `${labelOf(own)} (+${formatTime(afterUs)})`;
}

/** Aliases are numbered, because a name can be a keyword of Mermaid. */
function toMermaid({ participants, steps }: RequestSequence): string {
  const lines = steps.map((step) => {
    if (!("text" in step)) return step.kind;
    const head =
      step.kind === "note" ? `Note over p${step.from}` : `p${step.from}${ARROWS[step.kind]}p${step.to}`;
    return `${head}: ${toMermaidText(captionOf(step))}`;
  });
  const declarations = participants.map(
    (name, at) => `participant p${at} as ${toMermaidText(labelOf(name))}`,
  );
  return ["sequenceDiagram", ...declarations, ...lines].join("\n  ");
}

function draw(title: string, { participants, steps }: RequestSequence): string {
  const names = participants.map(labelOf);
  const messages = steps.filter((step) => "text" in step);
  const halves = names.map((name) => widthOf(name) / 2 + 10);
  const isLocal = ({ from, to }: SequenceMessage): boolean => from === to;
  /** The space that a participant needs on each side. */
  const reachOf = (at: number): number =>
    Math.max(
      halves[at]!,
      ...messages
        .filter((one) => isLocal(one) && one.from === at)
        .map((one) => widthOf(captionOf(one)) / 2 + 8),
    );
  const xs: number[] = [];
  for (const at of names.keys()) {
    const needed = messages
      .filter((one) => !isLocal(one) && Math.max(one.from, one.to) === at)
      .map((one) => xs[Math.min(one.from, one.to)]! + widthOf(captionOf(one)) + 20);
    xs.push(
      Math.max(
        MARGIN + reachOf(at),
        at === 0 ? 0 : xs[at - 1]! + halves[at - 1]! + halves[at]! + 8,
        ...needed,
      ),
    );
  }
  const width = Math.max(...xs.map((x, at) => x + reachOf(at))) + MARGIN;
  const marks: string[] = [];
  /** The tops of the open `par` blocks. */
  const tops: number[] = [];
  let y = MARGIN + HEAD_HEIGHT;
  for (const step of steps) {
    y += "text" in step ? ROW_HEIGHT : ROW_HEIGHT / 2;
    if (step.kind === "par") tops.push(y);
    const left = INDENT * tops.length;
    if ("text" in step) marks.push(...drawMessage(step, xs[step.from]!, xs[step.to]!, y));
    else if (step.kind === "and")
      marks.push(stroke("muted", `M${left} ${y}H${width - left}`, 1, DASH_ARRAYS.dashed));
    else if (step.kind === "par") marks.push(text(left + 5, (y += 8) + 6, "par"));
    else marks.push(stroke("muted", box(left, tops.at(-1)!, width - 2 * left, y - tops.pop()!), 1));
  }
  const heads = names.flatMap((name, at) => {
    const outline = box(xs[at]! - halves[at]!, MARGIN, 2 * halves[at]!, HEAD_HEIGHT);
    return [
      stroke("muted", `M${xs[at]!} ${MARGIN + HEAD_HEIGHT}V${y + MARGIN}`, 0.6),
      fill("blue", outline, 0.12),
      stroke("blue", outline, 1.3),
      text(xs[at]!, MARGIN + 18, name, "middle"),
    ];
  });
  return figureSvg(title, width, y + 2 * MARGIN, [...heads, ...marks]);
}

function drawMessage(message: SequenceMessage, fromX: number, toX: number, y: number): string[] {
  const { kind } = message;
  const caption = captionOf(message);
  const [middle, width] = [(fromX + toX) / 2, widthOf(caption)];
  if (kind === "note") {
    const outline = box(middle - width / 2 - 4, y - 16, width + 8, 20);
    return [erase(outline), stroke("fault", outline, 1.3), text(middle, y - 2, caption, "middle")];
  }
  const hasFailed = kind === "lost" || (kind === "response" && !/^ok\b/.test(message.text));
  const tone = hasFailed ? "fault" : kind === "message" ? "blue" : "ink";
  // A message that a node sends to itself is a short arrow from its right.
  const startX = fromX === toX ? fromX + 24 : fromX;
  const end =
    kind === "lost" ? `M${toX - 4} ${y - 4}l8 8m0 -8l-8 8` : arrowhead({ x: startX, y }, { x: toX, y });
  return [
    erase(box(middle - width / 2 + 4, y - 18, width - 8, 15)),
    text(middle, y - 6, caption, "middle"),
    stroke(tone, `M${startX} ${y}H${toX}`, 1.2, kind === "response" ? DASH_ARRAYS.dashed : "none"),
    stroke(tone, end, 1.2),
  ];
}
