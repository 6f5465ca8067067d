import { pluralize } from "../../../base/index.ts";
import type { Frame, NodeFrame, TagInfo } from "../../api.ts";
import { formatClientOperation, type Operation, type Operations } from "../trace/operations.ts";
import type { RunData } from "../run-data.ts";

/** Returns the nodes whose status, role, memory state or disk contents differ between two frames. */
export function differingNodes(a: Frame, b: Frame): number[] {
  const count = Math.max(a.nodes.length, b.nodes.length);
  return Array.from({ length: count }, (_, node) => node).filter(
    (node) => stateText(a.nodes[node]) !== stateText(b.nodes[node]),
  );
}

function stateText(node: NodeFrame | undefined): string {
  if (node === undefined) return "";
  const { status, role, term, rows, log, disk } = node;
  return JSON.stringify([status, role, term, rows, log, disk.cells, disk.files]);
}

/** One row of a node's state in both runs. A value is undefined if that run has no such row. */
export interface RowPair {
  readonly label: string;
  readonly a: string | undefined;
  readonly b: string | undefined;
}

/**
 * Compares a node's displayed state in two runs, A and B. The state is a list of labeled rows, such as the status, the
 * role and each value on disk. Returns the rows that differ and the number that match. Rows are in A's order, followed
 * by those only in B.
 */
export function differingRows(
  a: NodeFrame,
  b: NodeFrame,
): { readonly rows: readonly RowPair[]; readonly same: number } {
  const [left, right] = [rowsOf(a), rowsOf(b)];
  const labels = [...new Set([...left.keys(), ...right.keys()])];
  const pairs = labels.map((label) => ({ label, a: left.get(label), b: right.get(label) }));
  const rows = pairs.filter((pair) => pair.a !== pair.b);
  return { rows, same: pairs.length - rows.length };
}

function rowsOf({ status, role, rows, disk }: NodeFrame): Map<string, string> {
  return new Map([
    ["status", status],
    ...(role === undefined ? [] : [["role", role] as const]),
    ...rows,
    ...disk.cells.map(([label, value]) => [`disk: ${label}`, value] as const),
    ...disk.files.map(([file, length]) => [`disk: ${file}`, pluralize(length, "entry", "entries")] as const),
  ]);
}

/** An operation that both runs contain, with a description of each differing outcome. */
export interface DifferingOperation {
  /** Client that invoked the operation. */
  readonly node: number;
  readonly a: string;
  readonly b: string;
}

/**
 * Returns the first operation whose outcome differs between two finished runs. A client's nth operation in A is paired
 * with its nth in B.
 */
export function differingOperation(a: Operations, b: Operations): DifferingOperation | undefined {
  const ranks = new Map<number, number>();
  for (const left of a.all) {
    const { node } = left;
    const rank = ranks.get(node) ?? 0;
    ranks.set(node, rank + 1);
    const right = b.ofNode(node)[rank];
    if (right === undefined || formatClientOperation(left, "open") !== formatClientOperation(right, "open"))
      continue;
    const [inA, inB] = [formatOutcome(left), formatOutcome(right)];
    if (inA !== inB) return { node, a: inA, b: inB };
  }
  return undefined;
}

const OUTCOME_SUFFIXES = {
  ok: "",
  fail: " fails",
  info: " has an unknown outcome",
  open: " is pending",
} as const;

/** Formats an outcome, such as `read x = 2` or `write x 7 succeeds`. */
function formatOutcome(operation: Operation): string {
  const { outcome } = operation;
  const text = formatClientOperation(operation, outcome);
  const isPlain = outcome === "ok" && text === formatClientOperation(operation, "open");
  return text + (isPlain ? " succeeds" : OUTCOME_SUFFIXES[outcome]);
}

/** The part of one run that has been computed so far. */
export interface LaneSide {
  readonly data: RunData;
  readonly tags: readonly TagInfo[];
  /**
   * The run has been simulated up to this time, so all of its earlier events are in `data`. Infinity once the run has
   * finished.
   */
  readonly knownUs: number;
}

interface Lane {
  /**
   * How far this node's events have matched between the two runs: the trace index of the last matching event in run A
   * (`a`) and in run B (`b`).
   */
  a: number;
  b: number;
  fromUs: number;
}

/**
 * The maximum number of event pairs that one call to `LaneDivergence.extend` compares, summed over all nodes. This many
 * take a few milliseconds.
 */
const MAX_STEPS = 60_000;

/**
 * Finds when each node diverges between two runs: at its first event that differs in time, kind, peer, or message or
 * timer name. A node can remain identical long after the runs diverge, until the difference propagates to it.
 */
export class LaneDivergence {
  readonly #lanes: Lane[];

  /** @param shared - Length of the event prefix that is known to be identical in both runs. */
  constructor(nodes: number, shared: number) {
    this.#lanes = Array.from({ length: nodes }, () => ({ a: shared - 1, b: shared - 1, fromUs: Infinity }));
  }

  /** Divergence time per node, or Infinity if no difference has been found. */
  get fromUs(): number[] {
    return this.#lanes.map((lane) => lane.fromUs);
  }

  /** Compares new events of both runs. Returns false if it reached the step limit and must be called again. */
  extend(a: LaneSide, b: LaneSide): boolean {
    let steps = MAX_STEPS;
    this.#lanes.forEach((lane, node) => {
      while (steps > 0 && lane.fromUs === Infinity && compareNext(lane, node, a, b)) steps--;
    });
    return steps > 0;
  }
}

/** Compares the next pair of events and returns whether they match. */
function compareNext(lane: Lane, node: number, a: LaneSide, b: LaneSide): boolean {
  const left = a.data.lanes.next(node, lane.a);
  const right = b.data.lanes.next(node, lane.b);
  if (left >= 0 && right >= 0 && isSameEvent(a, left, b, right)) {
    lane.a = left;
    lane.b = right;
    return true;
  }
  const atUs = Math.min(timeOf(a, left), timeOf(b, right));
  // If only one run has a next event on this node, the other run may not have been simulated that far. Count the event
  // as a difference only once the other run has been simulated beyond the time of the event.
  if (atUs < Infinity && isPast(a, left, atUs) && isPast(b, right, atUs)) lane.fromUs = atUs;
  return false;
}

function isPast(side: LaneSide, next: number, atUs: number): boolean {
  return next >= 0 || side.knownUs > atUs;
}

function timeOf({ data }: LaneSide, event: number): number {
  return event < 0 ? Infinity : data.columns.timeUs[event]!;
}

function isSameEvent(a: LaneSide, left: number, b: LaneSide, right: number): boolean {
  const [one, other] = [a.data.columns, b.data.columns];
  return (
    one.timeUs[left] === other.timeUs[right] &&
    one.kind[left] === other.kind[right] &&
    one.peer[left] === other.peer[right] &&
    a.tags[one.tag[left]!]?.name === b.tags[other.tag[right]!]?.name
  );
}
