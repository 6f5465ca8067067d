/** The container diagram of the C4 model (Brown, https://c4model.com). */
import { Graph, layout } from "@dagrejs/dagre";
import { curveBasis, line } from "d3";
import { groupDigits, pluralize, reachable } from "../../base/index.ts";
import type { Architecture, Container, Tone } from "../../session/index.ts";
import { box, erase, figureSvg, fill, stroke, text, widthOf } from "../svg.ts";
import { arrowhead, labelOf, toMermaidText, type Diagram, type Point } from "./diagram.ts";

const MAX_CLIENT_GROUPS = 5;
const MAX_SYSTEMS = 24;
const MAX_RELATIONS = 60;
const BOX_HEIGHT = 68;
const MARGIN = 16;
const PAGE_WIDTH = 900;

type Macro = "Person" | "Container" | "ContainerDb" | "ContainerQueue";

interface Element {
  readonly macro: Macro;
  readonly name: string;
  readonly technology: string;
  readonly description: string;
}

interface Relation {
  readonly from: number;
  readonly to: number;
  readonly label: string;
}

const MACROS: Partial<Record<Container["kind"], Macro>> = {
  clients: "Person",
  store: "ContainerDb",
  cache: "ContainerDb",
  queue: "ContainerQueue",
  stream: "ContainerQueue",
};

const TONES: Readonly<Record<Macro, Tone>> = {
  Person: "muted",
  Container: "blue",
  ContainerDb: "ok",
  ContainerQueue: "retry",
};

/**
 * Returns the diagram of an architecture. Of a large one, it shows the systems nearest to the clients and merges the rest.
 * `omittedCalls` counts the arrows that do not fit.
 */
export function containerDiagram(architecture: Architecture): Diagram & { readonly omittedCalls: number } {
  const { elements, relations: all } = abridge(architecture);
  // Every element keeps the first arrow that leads to it.
  const firsts = Array.from(Map.groupBy(all, ({ to }) => to).values(), ([first]) => first!);
  const kept = new Set([...new Set([...firsts, ...all])].slice(0, MAX_RELATIONS));
  const relations = all.filter((relation) => kept.has(relation));
  const title = "Container diagram";
  return {
    title,
    mermaid: toMermaid(elements, relations),
    svg: draw(title, elements, relations),
    omittedCalls: all.length - relations.length,
  };
}

function abridge({ containers, calls }: Architecture): { elements: Element[]; relations: Relation[] } {
  const outgoing = Map.groupBy(calls, ({ from }) => from);
  const isClients = (index: number): boolean => containers[index]!.kind === "clients";
  const indexes = [...containers.keys()];
  const reached = reachable(
    indexes.filter(isClients),
    (from) => outgoing.get(from)?.map(({ to }) => to) ?? [],
  );
  const ordered = [...new Set([...reached, ...indexes])];
  const elements: Element[] = [];
  const elementOf = new Map<number, number>();
  const merged = new Set<number>();
  for (const [members, max, macro, noun] of [
    [ordered.filter(isClients), MAX_CLIENT_GROUPS, "Person", "client groups"],
    [ordered.filter((index) => !isClients(index)), MAX_SYSTEMS, "Container", "systems"],
  ] as const) {
    const rest = members.length > max ? members.splice(max - 1) : [];
    for (const index of members) {
      const callsItself = outgoing.get(index)?.some(({ to }) => to === index) === true;
      elementOf.set(index, elements.push(describe(containers[index]!, callsItself)) - 1);
    }
    if (rest.length === 0) continue;
    for (const index of rest) elementOf.set(index, elements.length);
    merged.add(elements.length);
    const name = `${groupDigits(rest.length)} other ${noun}`;
    elements.push({ macro, name, technology: "merged", description: "not shown separately" });
  }
  const relations = new Map<string, Relation>();
  for (const call of ordered.flatMap((index) => outgoing.get(index) ?? [])) {
    const [from, to] = [elementOf.get(call.from)!, elementOf.get(call.to)!];
    const label =
      merged.has(from) || merged.has(to) ? "calls" : verbOf(containers[call.from]!, containers[call.to]!);
    if (from !== to) relations.set(`${from} ${to}`, { from, to, label });
  }
  return { elements, relations: [...relations.values()] };
}

function describe({ name, kind, program, count, spares, shards }: Container, callsItself: boolean): Element {
  const size =
    shards === undefined
      ? pluralize(count, kind === "clients" ? "client" : "replica")
      : `${pluralize(shards, "shard")} of ${pluralize(count / shards, "replica")}`;
  const remarks = [spares > 0 && `${groupDigits(spares)} initially down`, callsItself && "calls itself"];
  return {
    macro: MACROS[kind] ?? "Container",
    name: labelOf(name),
    technology: kind === "clients" ? "clients" : labelOf(program),
    description: [size, ...remarks].filter(Boolean).join(", "),
  };
}

function verbOf(caller: Container, callee: Container): string {
  if (callee.isCompanion === true || callee.kind === "registry") return "uses";
  if (MACROS[callee.kind] === "ContainerQueue") return "sends to";
  if (["load-balancer", "router", "pooler"].includes(caller.kind)) return "forwards to";
  const isConsumer = caller.kind === "queue" || (caller.kind === "stream" && callee.kind === "service");
  return isConsumer ? "delivers to" : "calls";
}

/** Aliases are numbered, because a name can be a keyword of Mermaid. */
function toMermaid(elements: readonly Element[], relations: readonly Relation[]): string {
  const declarations = elements.map(({ macro, name, technology, description }, index) => {
    const fields = macro === "Person" ? [name, description] : [name, technology, description];
    return `${macro}(c${index}, ${fields.map((field) => `"${toMermaidText(field)}"`).join(", ")})`;
  });
  const arrows = relations.map(({ from, to, label }) => `Rel(c${from}, c${to}, "${label}")`);
  return ["C4Container", ...declarations, ...arrows].join("\n  ");
}

/** Lays the diagram out from top to bottom, or from left to right if that is too wide for a page and this is narrower. */
function draw(title: string, elements: readonly Element[], relations: readonly Relation[]): string {
  const down = plot(elements, relations, "TB");
  const across = down.width > PAGE_WIDTH ? plot(elements, relations, "LR") : down;
  const { width, height, marks } = across.width < down.width ? across : down;
  return figureSvg(title, width, height, marks);
}

function plot(
  elements: readonly Element[],
  relations: readonly Relation[],
  rankdir: "TB" | "LR",
): { width: number; height: number; marks: string[] } {
  const graph = new Graph().setGraph({ rankdir, nodesep: 20, edgesep: 12, ranksep: 44 });
  for (const [index, { name, technology, description }] of elements.entries()) {
    const width = 24 + Math.max(88, 1.25 * widthOf(name), widthOf(`[${technology}]`), widthOf(description));
    graph.setNode(String(index), { width, height: BOX_HEIGHT });
  }
  for (const { from, to, label } of relations)
    graph.setEdge(String(from), String(to), { width: widthOf(label), height: 14, labelpos: "c" });
  layout(graph);
  const boxes = elements.map((_, index) => graph.node(String(index)) as Point & { width: number });
  const edges = relations.map(
    ({ from, to }) => graph.edge(String(from), String(to)) as Point & { width: number; points: Point[] },
  );
  // The size that dagre reports can exclude parts of edges.
  const xs = [...boxes, ...edges]
    .flatMap(({ x, width }) => [x - width / 2, x + width / 2])
    .concat(edges.flatMap(({ points }) => points.map(({ x }) => x)));
  const ys = [
    ...boxes.flatMap(({ y }) => [y - BOX_HEIGHT / 2, y + BOX_HEIGHT / 2]),
    ...edges.flatMap(({ points }) => points.map(({ y }) => y)),
  ];
  const [dx, dy] = [MARGIN - Math.min(...xs), MARGIN - Math.min(...ys)];
  const shift = ({ x, y }: Point): Point => ({ x: x + dx, y: y + dy });
  const curve = line<Point>(
    ({ x }) => x,
    ({ y }) => y,
  )
    .curve(curveBasis)
    .digits(1);
  const arrows = edges.map((edge) => {
    const points = edge.points.map(shift);
    return stroke("muted", curve(points)! + arrowhead(points.at(-2)!, points.at(-1)!), 1.3);
  });
  const labels = edges.flatMap((edge, index) => {
    const { x, y } = shift(edge);
    return [
      erase(box(x - edge.width / 2, y - 8, edge.width, 16)),
      text(x, y + 4, relations[index]!.label, "middle"),
    ];
  });
  const shapes = elements.flatMap((one, index) =>
    drawElement(one, shift(boxes[index]!), boxes[index]!.width),
  );
  const marks = [...arrows, ...labels, ...shapes];
  return { width: Math.max(...xs) + dx + MARGIN, height: Math.max(...ys) + dy + MARGIN, marks };
}

function drawElement(
  { macro, name, technology, description }: Element,
  { x, y }: Point,
  width: number,
): string[] {
  // The radii of the corners make a store an upright cylinder, and a queue a lying one.
  const [rx, ry] = {
    Person: [20, 20],
    Container: [4, 4],
    ContainerDb: [width / 2, 8],
    ContainerQueue: [9, BOX_HEIGHT / 2],
  }[macro] as [number, number];
  const [across, down] = [width - 2 * rx, BOX_HEIGHT - 2 * ry];
  const arc = (right: number, below: number): string => `a${rx} ${ry} 0 0 1 ${right * rx} ${below * ry}`;
  const start = `M${(x - across / 2).toFixed(1)} ${(y - BOX_HEIGHT / 2).toFixed(1)}`;
  const outline = `${start}h${across}${arc(1, 1)}v${down}${arc(-1, 1)}h${-across}${arc(-1, -1)}v${-down}${arc(1, -1)}z`;
  return [
    erase(outline),
    fill(TONES[macro], outline, 0.12),
    stroke(TONES[macro], outline, 1.3),
    text(x, y - 10, name, "title middle"),
    text(x, y + 6, `[${technology}]`, "middle"),
    text(x, y + 22, description, "middle"),
  ];
}
