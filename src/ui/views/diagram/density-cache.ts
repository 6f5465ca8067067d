import type { RunData } from "../../../session/index.ts";
import { densityOf, type Density, type DensityQuery, type Flow } from "./density.ts";
import type { TimeColumns } from "./time-columns.ts";

/** Cached counts from a run's last render. */
interface CachedDensity {
  /** Cache key, built from every input that affects the counts except the time range. */
  readonly key: string;
  readonly density: Density;
  /** Index of the first cached column, counting columns from time 0. */
  readonly first: number;
  readonly count: number;
  /** Number of leading time columns whose counts are final, because all of their records have been played. */
  readonly finalCount: number;
}

const cache = new WeakMap<RunData, CachedDensity>();

/**
 * Cached version of `densityOf`. Panning computes only the newly visible columns, and zooming reuses the counts until
 * the column width changes.
 */
export function cachedDensity(data: RunData, query: DensityQuery, seenEvent: number): Density {
  const { columns } = query;
  const key = keyOf(query);
  const first = (columns.edgesUs[0] ?? 0) / columns.widthUs;
  let finalCount = 0;
  while (finalCount < columns.count && columns.bounds[finalCount + 1]! <= seenEvent) finalCount++;
  const last = cache.get(data);
  const density = last?.key === key ? extendDensity(query, first, finalCount, last) : densityOf(query);
  cache.set(data, { key, density, first, count: columns.count, finalCount });
  return density;
}

function keyOf({ columns, lanes, isHidden, cone }: DensityQuery): string {
  const bounds = cone === undefined ? "" : `${cone.event} ${cone.past.join()} ${cone.future.join()}`;
  return `${columns.widthUs} ${lanes.map(({ node }) => node).join()} ${isHidden?.join() ?? ""} ${bounds}`;
}

function extendDensity(query: DensityQuery, first: number, finalCount: number, last: CachedDensity): Density {
  const { columns, lanes } = query;
  const start = Math.max(first, last.first);
  const end = Math.min(first + finalCount, last.first + last.finalCount);
  if (end <= start) return densityOf(query);
  const target = emptyDensity(lanes.length * columns.count);
  const copy = (source: Density, sourceCount: number, from: number, count: number, at: number): void =>
    paste(target, columns.count, source, sourceCount, { from, count, at, lanes: lanes.length });
  copy(last.density, last.count, start - last.first, end - start, start - first);
  for (const [from, to] of [
    [0, start - first],
    [end - first, columns.count],
  ] as const) {
    if (to <= from) continue;
    const part = densityOf({ ...query, columns: sliceOf(columns, from, to) });
    copy(part, to - from, 0, to - from, from);
  }
  return target;
}

function sliceOf(columns: TimeColumns, from: number, to: number): TimeColumns {
  return {
    ...columns,
    count: to - from,
    edgesUs: columns.edgesUs.subarray(from, to + 1),
    bounds: columns.bounds.subarray(from, to + 1),
  };
}

function emptyDensity(size: number): Density & { readonly flows: Map<Flow["family"], Flow> } {
  return {
    events: new Uint32Array(size),
    flows: new Map(),
    lostFromAbove: new Uint32Array(size),
    lostFromBelow: new Uint32Array(size),
  };
}

interface ColumnRange {
  readonly from: number;
  readonly count: number;
  readonly at: number;
  readonly lanes: number;
}

/** Copies a range of columns into the target, for all lanes and flows. */
function paste(
  target: ReturnType<typeof emptyDensity>,
  targetCount: number,
  source: Density,
  sourceCount: number,
  { from, count, at, lanes }: ColumnRange,
): void {
  const copy = (to: Uint32Array, counts: Uint32Array): void => {
    for (let lane = 0; lane < lanes; lane++) {
      const start = lane * sourceCount + from;
      to.set(counts.subarray(start, start + count), lane * targetCount + at);
    }
  };
  copy(target.events, source.events);
  copy(target.lostFromAbove, source.lostFromAbove);
  copy(target.lostFromBelow, source.lostFromBelow);
  for (const [family, { bright, faded }] of source.flows) {
    let flow = target.flows.get(family);
    if (flow === undefined) {
      const size = target.events.length;
      flow = { family, bright: new Uint32Array(size), faded: new Uint32Array(size) };
      target.flows.set(family, flow);
    }
    copy(flow.bright, bright);
    copy(flow.faded, faded);
  }
}
