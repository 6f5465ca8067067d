import { axisDigits, formatSeconds } from "../../../shared/format/time.ts";
import { styleOfRole, formatPhase, isFaulty } from "../../common/role-style.ts";
import { shortName } from "../../../shared/components/fit-text.ts";
import { Operations, outcomeAt } from "../../../../session/index.ts";
import { visibleFaults } from "./draw-faults.ts";
import type { Lane } from "../lanes.ts";
import { charsThatFit } from "../name-column.ts";
import { font, stateLabelTime, type Scene } from "../scene.ts";
import { strokeLine } from "./strokes.ts";

/** Draws the time axis and its grid lines. */
export function drawAxis(scene: Scene): void {
  const { context, palette, plot, x } = scene;
  context.font = font(scene);
  context.textAlign = "center";
  context.lineWidth = 1;
  const { ticks, digits } = ticksOf(scene);
  let unit = " s";
  for (const tick of ticks) {
    const at = Math.round(x(tick)) + 0.5;
    if (at < plot.left + 4 || at > plot.right - 4) continue;
    context.strokeStyle = palette.hair;
    strokeLine(context, [at, plot.top], [at, plot.bottom]);
    context.fillStyle = palette.ink3;
    context.fillText(axisText(tick, digits) + unit, at, plot.bottom + scene.textSize + 3);
    unit = "";
  }
}

/** Returns as many axis ticks as fit without overlapping labels. Ticks fall on whole microseconds. */
function ticksOf({ context, x, plot, isPhone }: Scene): { ticks: number[]; digits: number } {
  for (let wanted = isPhone ? 4 : 6; ; wanted--) {
    const ticks = x.ticks(wanted).filter((tick) => tick >= 0 && Number.isInteger(tick));
    const stepUs = (ticks[1] ?? 1_000_000) - (ticks[0] ?? 0);
    const digits = axisDigits(stepUs);
    const width = context.measureText(`${axisText(ticks[ticks.length - 1] ?? 0, digits)} s`).width + 12;
    if (
      wanted <= 1 ||
      (stepUs / (x.invert(plot.right) - x.invert(plot.left))) * (plot.right - plot.left) >= width
    )
      return { ticks, digits };
  }
}

/** Formats a time in seconds, grouping any digits beyond milliseconds: `2.173 004`. */
function axisText(us: number, digits: number): string {
  const text = formatSeconds(us, digits);
  return digits <= 3 ? text : `${text.slice(0, 3 - digits)}\u2009${text.slice(3 - digits)}`;
}

/**
 * Draws each lane's name on the left and its state on the right. If labels would overlap, the most relevant lanes take
 * priority.
 */
export function drawLaneNames(scene: Scene): void {
  const { context, palette, textSize } = scene;
  const taken: number[] = [];
  const { event } = stateLabelTime(scene);
  const selectedNode = scene.selected >= 0 ? scene.data.columns.node[scene.selected]! : -1;
  const maxChars = charsThatFit(scene.plot.left, textSize);
  drawGroupNames(scene, maxChars);
  for (const { node, name, isClient, y, label } of lanesByPriority(scene, event, selectedNode)) {
    if (taken.some((other) => Math.abs(other - y) < textSize * 0.9)) continue;
    taken.push(y);
    const base = y + textSize * 0.34;
    context.font = font(scene, true);
    context.fillStyle = node === selectedNode ? palette.accent : palette.ink;
    context.textAlign = label === undefined ? "left" : "right";
    const x = label === undefined ? 4 : scene.plot.left - 8;
    context.fillText(shortName(label?.name ?? name, maxChars), x, base);
    context.textAlign = "left";
    const [text, color, isBold] = isClient ? clientLabel(scene, node, event) : roleLabel(scene, node, event);
    context.font = font(scene, isBold);
    context.fillStyle = color;
    context.fillText(text, scene.plot.right + 12, base);
  }
}

/**
 * Returns the lanes eligible for a label. The selected node, leaders, candidates and stopped nodes come first, then the
 * rest from top to bottom.
 */
function lanesByPriority(
  { lanes, data, plot, textSize }: Scene,
  event: number,
  selectedNode: number,
): readonly Lane[] {
  const maxHeight = Math.max(0, ...lanes.map(({ height }) => height));
  // Skip lanes that are too short for a label, such as those that the user has collapsed, and lanes that are scrolled
  // out of view.
  const named = lanes.filter(
    ({ y, height }) => height >= Math.min(textSize * 0.8, maxHeight / 2) && y >= plot.top && y <= plot.bottom,
  );
  if (maxHeight >= textSize) return named;
  const isNotable = ({ node, isClient }: Lane): boolean => {
    if (node === selectedNode) return true;
    const { status, role } = data.nodes.at(node, event);
    return !isClient && (status !== "up" || styleOfRole(role) !== "follower");
  };
  return [...named.filter(isNotable), ...named.filter((lane) => !isNotable(lane))];
}

/** Draws each group's name at its first lane. Node names go in a column next to it. */
function drawGroupNames(scene: Scene, maxChars: number): void {
  const { context, palette, lanes, plot, textSize } = scene;
  let lastY = -Infinity;
  context.font = font(scene, true);
  context.textAlign = "left";
  context.fillStyle = palette.ink;
  for (const { y, label } of lanes) {
    if (label?.isFirst !== true || y < plot.top || y > plot.bottom || y - lastY < textSize * 0.9) continue;
    lastY = y;
    const lengths = lanes.map((lane) => (lane.label?.group === label.group ? lane.label.name.length : 0));
    const longestNodeName = Math.max(...lengths);
    context.fillText(shortName(label.group, maxChars - longestNodeName - 1), 4, y + textSize * 0.34);
  }
}

/** Draws labels above the plot as space allows. The playhead takes priority, then the selection, then faults. */
export function drawTimeLabels(scene: Scene): void {
  const { context, palette, plot, data, difference } = scene;
  const taken: [number, number][] = [];
  drawEndTime(scene, taken);
  const label = (name: string, atUs: number, color: string, isBold = true): void => {
    const x = scene.x(atUs);
    if (x < plot.left - 1 || x > plot.right + 1) return;
    const text = scene.isPhone && !isBold ? name : `${name} ${formatSeconds(atUs)}`;
    context.font = font(scene, isBold);
    const { width } = context.measureText(text);
    const left = Math.min(
      Math.max(plot.left, x - width / 2),
      plot.right + (scene.isPhone ? 60 : 110) - width,
    );
    if (taken.some(([from, to]) => left < to + 10 && left + width > from - 10)) return;
    taken.push([left, left + width]);
    context.textAlign = "left";
    context.fillStyle = color;
    context.fillText(text, left, plot.top - 7);
  };
  label("now", scene.nowUs, palette.ink);
  if (scene.selected >= 0) label("selected", data.columns.timeUs[scene.selected]!, palette.accent);
  if (difference !== undefined && difference.atUs <= scene.seenUs)
    label("diverges", difference.atUs, palette.ink2);
  for (const { kind, startUs } of visibleFaults(scene))
    label(kind, startUs, kind === "operation" ? palette.ink2 : palette.faultInk, false);
}

/** Draws the time that the state labels on the right refer to, if it is not the playhead's time. */
function drawEndTime(scene: Scene, taken: [number, number][]): void {
  const { context, palette, plot } = scene;
  const { atUs, isNow } = stateLabelTime(scene);
  if (isNow) return;
  const text = `at ${formatSeconds(atUs, Math.max(3, axisDigits(scene.toUs - scene.fromUs)))} s`;
  const left = plot.right + 12;
  context.font = font(scene);
  context.textAlign = "left";
  context.fillStyle = palette.ink3;
  context.fillText(text, left, plot.top - 7);
  taken.push([left, left + context.measureText(text).width]);
}

/** Width available for a node's role label to the right of the plot, in ems. */
const ROLE_WIDTH_EM = 9.4;
const PHONE_ROLE_WIDTH_EM = 5.8;

function roleLabel(scene: Scene, node: number, event: number): [string, string, boolean] {
  const { palette } = scene;
  const phase = scene.data.nodes.at(node, event);
  scene.context.font = font(scene, true);
  const maxWidth = (scene.isPhone ? PHONE_ROLE_WIDTH_EM : ROLE_WIDTH_EM) * scene.textSize;
  const short = formatPhase(phase, true);
  const candidates = scene.isPhone ? [short] : [formatPhase(phase), short];
  // Show as much of the node's state as fits. Try `leader, term 4`, then the abbreviation `leader, t4`, and finally,
  // for a running node, just `leader`. The topology view has the full text.
  const text =
    candidates.find((candidate) => scene.context.measureText(candidate).width <= maxWidth) ??
    (phase.status === "up" ? phase.role : short);
  if (isFaulty(phase)) return [text, palette.faultInk, true];
  const style = styleOfRole(phase.role);
  if (style === "leader") return [text, palette.leader, true];
  return style === "candidate" ? [text, palette.candidateInk, true] : [text, palette.ink2, false];
}

function clientLabel(scene: Scene, node: number, event: number): [string, string, boolean] {
  const list = scene.data.operations.ofNode(node);
  const last = list[Operations.countUntil(list, event) - 1];
  const isWaiting = last !== undefined && outcomeAt(last, event) === "open";
  const isShort = scene.isPhone || scene.textSize > 14;
  return [isWaiting ? (isShort ? "pending" : "request pending") : "", scene.palette.ink3, false];
}
