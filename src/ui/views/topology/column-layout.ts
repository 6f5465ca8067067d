import { clamp, sum } from "../../../base/index.ts";
import type { NodeInfo } from "../../../session/index.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import type { ClusterInput, ClusterLayout } from "./cluster-layout.ts";
import { LINE_HEIGHT, type Place, type Wall } from "./scene.ts";

type Nodes = readonly Pick<NodeInfo, "name" | "kind" | "group" | "region">[];

/** Nodes that are drawn together: those of a region, of a side of a partition, or of a system. */
interface Block {
  readonly region: string | undefined;
  readonly side: number;
  readonly clients: readonly number[];
  readonly replicas: readonly number[];
}

const RADIUS = 13;
/** The height of a node with its name and its role. */
const ROW = { min: 2 * RADIUS + 2 * LINE_HEIGHT + 6, max: 96 };
const COLUMN = { min: 58, maxStretch: 2 };
const WALL_GAP = 20;
/** Height of the line with the word "Partition", and of the line with a region's name. */
const CAPTION = 17;
/** More clients in one block are drawn as one stack. */
const MAX_CLIENTS = 2;

/**
 * Lays out several systems in columns, in which every node has space for its name and role. Each region is one column.
 * Without regions, each side of a partition is one, or else each system.
 */
export function layoutColumns(input: ClusterInput, nodes: Nodes): ClusterLayout {
  const blocks = blocksOf(input, nodes);
  const stacks = blocks.map(({ clients }) => clients).filter(({ length }) => length > MAX_CLIENTS);
  const hidden = new Set(stacks.flatMap((stack) => stack.slice(1)));
  const widthOf = (column: readonly number[]): number =>
    Math.max(COLUMN.min, ...column.map((node) => textWidth(nodes[node]!.name) + 8));
  const columnsOf = ({ clients, replicas }: Block, hasClientColumn: boolean): number[][] =>
    (hasClientColumn ? [clients, replicas] : [[...clients, ...replicas]])
      .map((column) => column.filter((node) => !hidden.has(node)))
      .filter(({ length }) => length > 0);
  const gaps = blocks.at(-1)!.side * WALL_GAP;
  const neededWidth = (hasClientColumn: boolean): number =>
    sum(blocks.flatMap((block) => columnsOf(block, hasClientColumn)).map(widthOf));
  const hasClientColumns = neededWidth(true) + gaps <= input.width;
  const columns = blocks.map((block) => columnsOf(block, hasClientColumns));
  const needed = neededWidth(hasClientColumns);
  const width = Math.max(input.width, needed + gaps);
  const stretch = Math.min(COLUMN.maxStretch, (width - gaps) / needed);
  const hasRegions = blocks.some(({ region }) => region !== undefined);
  const head = CAPTION * (hasRegions ? 2 : 1);
  // The nodes of a system share a row across regions, so that their links are horizontal.
  const rowOf = rowsOf(columns.flat(), (node) => (hasRegions ? nodes[node]!.group : node));
  const rows = Math.max(...rowOf.values()) + 1;
  const height = Math.max(input.height, head + rows * ROW.min + 2);
  const pitch = clamp((height - head - 2) / rows, ROW.min, ROW.max);
  const top = (height - head - 2 - rows * pitch) / 2;
  const [y0, y1] = [top + CAPTION, top + head + rows * pitch];

  const places: Place[] = [];
  const walls: Wall[] = [];
  const regions: NonNullable<ClusterLayout["regions"]>[number][] = [];
  let x = (width - gaps - needed * stretch) / 2;
  for (const [index, { region, side }] of blocks.entries()) {
    if (side !== (blocks[index - 1]?.side ?? 0)) {
      walls.push({ x: x + WALL_GAP / 2, y0, y1 });
      x += WALL_GAP;
    }
    const x0 = x;
    for (const column of columns[index]!) {
      const labelWidth = widthOf(column) * stretch;
      for (const node of column) {
        const y = top + head + rowOf.get(node)! * pitch + (pitch - ROW.min) / 2 + RADIUS + 2;
        places[node] = { x: x + labelWidth / 2, y, r: RADIUS, label: "below", labelWidth, lines: 2 };
      }
      x += labelWidth;
    }
    if (region !== undefined) regions.push({ name: region, x0: x0 + 1, x1: x - 1, y0, y1 });
  }
  for (const stack of stacks)
    for (const node of stack) places[node] = { ...places[stack[0]!]!, isHidden: true };
  return { width, height, places, walls, stacks, regions, isRow: false };
}

/** Returns the row of each node: that of the first node with the same key, or the next free one in its column. */
function rowsOf(columns: readonly number[][], keyOf: (node: number) => unknown): Map<number, number> {
  const firstRows = new Map<unknown, number>();
  const rows = new Map<number, number>();
  for (const column of columns) {
    let row = -1;
    for (const node of column) {
      row = Math.max(row + 1, firstRows.get(keyOf(node)) ?? 0);
      if (!firstRows.has(keyOf(node))) firstRows.set(keyOf(node), row);
      rows.set(node, row);
    }
  }
  return rows;
}

function blocksOf({ sides, bridges, clients }: ClusterInput, nodes: Nodes): Block[] {
  // No wall can stand between two sides that a bridge joins. The cut links are then marked one by one.
  const walled = bridges.length === 0 ? sides : [[...sides.flat(), ...bridges].toSorted((a, b) => a - b)];
  const keyOf = (node: number): string => {
    const { region, kind, group } = nodes[node]!;
    return region ?? (walled.length > 1 ? "" : kind === "client" ? "clients" : `system ${group}`);
  };
  return walled.flatMap((replicas, side) => {
    const own = clients.filter(({ home }) => replicas.includes(home)).map(({ node }) => node);
    const blocks = Array.from(Map.groupBy([...replicas, ...own], keyOf).values(), (members) => ({
      region: nodes[members[0]!]!.region,
      side,
      clients: members.filter((node) => own.includes(node)),
      replicas: members.filter((node) => !own.includes(node)),
    }));
    return blocks.toSorted((a, b) => Math.sign(a.replicas.length) - Math.sign(b.replicas.length));
  });
}
