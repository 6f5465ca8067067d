import { EventKind, type NodeId } from "../runtime/index.ts";
import { addCounts, countEntry, type CountsByKind } from "./operation-counts.ts";
import { TimeBins, type SavedBins, type TimeBin } from "./time-bins.ts";
import type { RecordedEntry } from "../runtime/index.ts";

/** The counters for one time bin, as plain data. Read them with `flowOf` and `nodeCountsOf`. */
export interface Bin extends TimeBin {
  /** `FLOW_COLUMNS` counters per row. The rows are the nodes as receivers, followed by the links of `Series.links`. */
  flows: Uint32Array;
  /** `NODE_COLUMNS` counters per node. */
  readonly nodes: Uint32Array;
  /** Operations that were invoked or completed in this bin. */
  readonly operations: CountsByKind;
}

/** The time series of a run's messages and operations. */
export interface Series {
  readonly widthUs: number;
  /** The bins in time order. Bins without any message or operation are omitted. */
  readonly bins: readonly Bin[];
  /**
   * Directed links in the order of their first message, up to `MAX_LINKS`. This limit does not affect the per-node
   * counts.
   */
  readonly links: readonly (readonly [from: NodeId, to: NodeId])[];
}

/** The columns are messages sent, delivered, and dropped by each cause, in the order of `EventKind`. */
export const FLOW_COLUMNS = 8;
/** The columns are messages sent by a node, operations invoked, and operations completed as `ok`, `fail` and `info`. */
export const NODE_COLUMNS = 5;
/** The column of `Bin.nodes` for each entry type. */
const COLUMN_OF = { invoke: 1, ok: 2, fail: 3, info: 4 } as const;

const MAX_LINKS = 2_048;
const MAX_BINS = 512;
/** The limit on rows across all bins. With many links, there are fewer bins. */
const MAX_ROWS = 262_144;
const INITIAL_WIDTH_US = 5_000;

/** The checkpointed state of a series. */
export interface SavedSeries {
  readonly bins: SavedBins<Bin>;
  readonly links: Series["links"];
}

/** Builds the time series of a run incrementally. */
export class RunSeries {
  readonly #nodes: number;
  readonly #bins: TimeBins<Bin>;
  #links: (readonly [from: NodeId, to: NodeId])[] = [];
  /** The row of each link, keyed by `from * nodes + to`. */
  readonly #rowOf = new Map<number, number>();
  #maxBins = MAX_BINS;

  constructor(nodes: number) {
    this.#nodes = nodes;
    const create = (startUs: number): Bin => ({
      startUs,
      flows: new Uint32Array(this.#rows * FLOW_COLUMNS),
      nodes: new Uint32Array(nodes * NODE_COLUMNS),
      operations: new Map(),
    });
    this.#bins = new TimeBins({ create, join: joinBins }, INITIAL_WIDTH_US);
    this.#limitBins();
  }

  onSend(timeUs: number, from: NodeId, to: NodeId): void {
    const bin = this.#bins.at(timeUs, this.#maxBins);
    bin.nodes[from * NODE_COLUMNS]!++;
    this.#countFlow(bin, from, to, 0);
  }

  onArrival(timeUs: number, from: NodeId, to: NodeId, outcome: EventKind): void {
    const column = outcome === EventKind.deliver ? 1 : outcome - EventKind.dropLoss + 2;
    this.#countFlow(this.#bins.at(timeUs, this.#maxBins), from, to, column);
  }

  onEntry(
    timeUs: number,
    client: NodeId,
    entry: Pick<RecordedEntry, "type" | "f" | "error">,
    latencyUs: number,
  ): void {
    const bin = this.#bins.at(timeUs, this.#maxBins);
    bin.nodes[client * NODE_COLUMNS + COLUMN_OF[entry.type]]!++;
    countEntry(bin.operations, entry, latencyUs);
  }

  read(): Series {
    return { widthUs: this.#bins.widthUs, bins: this.#bins.all(), links: this.#links };
  }

  checkpoint(): SavedSeries {
    return { bins: this.#bins.checkpoint(), links: this.#links.slice() };
  }

  restore({ bins, links }: SavedSeries): void {
    this.#bins.restore(bins);
    this.#links = links.slice();
    this.#rowOf.clear();
    links.forEach(([from, to], index) => this.#rowOf.set(from * this.#nodes + to, this.#nodes + index));
    this.#limitBins();
  }

  get #rows(): number {
    return this.#nodes + this.#links.length;
  }

  #countFlow(bin: Bin, from: NodeId, to: NodeId, column: number): void {
    bin.flows[to * FLOW_COLUMNS + column]!++;
    const row = this.#rowOf.get(from * this.#nodes + to) ?? this.#addLink(from, to);
    if (row < 0) return;
    const at = row * FLOW_COLUMNS + column;
    if (at >= bin.flows.length)
      bin.flows = resizeCounts(bin.flows, Math.max(at + FLOW_COLUMNS, bin.flows.length * 2));
    bin.flows[at]!++;
  }

  /** Allocates a row for a new link and returns it, or -1 if there are too many links. */
  #addLink(from: NodeId, to: NodeId): number {
    if (this.#links.length === MAX_LINKS) return -1;
    const row = this.#rows;
    this.#links.push([from, to]);
    this.#rowOf.set(from * this.#nodes + to, row);
    this.#limitBins();
    return row;
  }

  #limitBins(): void {
    this.#maxBins = Math.min(MAX_BINS, Math.floor(MAX_ROWS / this.#rows));
  }
}

function joinBins(earlier: Bin, later: Bin): Bin {
  const operations: CountsByKind = new Map();
  addCounts(operations, earlier.operations);
  addCounts(operations, later.operations);
  return {
    startUs: earlier.startUs,
    flows: sumOf(earlier.flows, later.flows),
    nodes: sumOf(earlier.nodes, later.nodes),
    operations,
  };
}

function sumOf(one: Uint32Array, other: Uint32Array): Uint32Array {
  const sum = resizeCounts(one, Math.max(one.length, other.length));
  for (let index = 0; index < other.length; index++) sum[index]! += other[index]!;
  return sum;
}

function resizeCounts(counts: Uint32Array, length: number): Uint32Array {
  const copy = new Uint32Array(length);
  copy.set(counts);
  return copy;
}
