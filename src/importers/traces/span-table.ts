/** Reads trace files into a table that keeps 72 bytes per span. */
import { addToGroup, createDigest, isRecord, mixString, pluralize } from "../../base/index.ts";
import {
  addressOf,
  isConnect,
  isPath,
  isPoll,
  operationOf,
  outcomeOf,
  OUTCOMES,
  peerOf,
  productOf,
  samplingRateOf,
  wordsOf,
} from "./conventions.ts";
import { RecordScanner, type RecordSink } from "./json-records.ts";
import { readProcess, readSpan, type Process, type RawSpan, type SpanKind } from "./span-formats.ts";

/** What many spans have in common. */
export interface Operation {
  readonly kind: SpanKind;
  readonly words: readonly string[];
  /** Whether the words come from a URL's path instead of a route. */
  readonly isPath: boolean;
  readonly peer: string;
  /** Whether `peer` is only the kind of a database, so that different addresses can be different systems. */
  readonly isProduct: boolean;
  readonly address: string;
  readonly isPoll: boolean;
}

/** The columns of a span. An ID is a 53-bit hash of the trace and span IDs, and a missing parent is 0. */
export const COLUMN = {
  id: 0,
  parent: 1,
  startUs: 2,
  endUs: 3,
  operation: 4,
  process: 5,
  outcome: 6,
  /** 0 if the span does not state it. */
  samplingRate: 7,
  /** A hash of the trace ID. It is set only for server spans and roots. */
  trace: 8,
} as const;
const WIDTH = 9;
const BLOCK_BITS = 14;
const BLOCK_MASK = (1 << BLOCK_BITS) - 1;
/** The process of a span whose group has not ended, or has no description of it. */
export const NO_PROCESS = -1;
/** Names with IDs in them are all different, so the cache of names is emptied at this size. */
const MAX_CACHED_NAMES = 10_000;

/** Gives equal values the same index in a list. */
class Pool<T> {
  readonly values: T[] = [];
  readonly #indexes = new Map<string, number>();

  indexOf(key: string, value: T): number {
    if (!this.#indexes.has(key)) this.#indexes.set(key, this.values.push(value) - 1);
    return this.#indexes.get(key)!;
  }
}

export class SpanTable {
  length = 0;
  readonly operations = new Pool<Operation>();
  readonly processes = new Pool<Process>();
  /** The IDs that each consumer span links to, by its row. */
  readonly links = new Map<number, readonly number[]>();
  /** The number of spans that were left out, by a phrase that says why. */
  readonly dropped = new Map<string, number>();
  readonly #blocks: Float64Array[] = [];
  readonly #operationCache = new Map<string, number>();

  get(row: number, column: number): number {
    return this.#blocks[row >> BLOCK_BITS]![(row & BLOCK_MASK) * WIDTH + column]!;
  }

  set(row: number, column: number, value: number): void {
    this.#blocks[row >> BLOCK_BITS]![(row & BLOCK_MASK) * WIDTH + column] = value;
  }

  drop(reason: string): void {
    this.dropped.set(reason, (this.dropped.get(reason) ?? 0) + 1);
  }

  /** Adds a span without its process, and returns its row. */
  add(span: RawSpan): number {
    const row = this.length++;
    if ((row & BLOCK_MASK) === 0) this.#blocks.push(new Float64Array(WIDTH << BLOCK_BITS));
    this.set(row, COLUMN.id, hashOf(span.traceId, span.id));
    this.set(row, COLUMN.parent, span.parentId === "" ? 0 : hashOf(span.traceId, span.parentId));
    this.set(row, COLUMN.startUs, span.startUs);
    this.set(row, COLUMN.endUs, span.startUs + span.durationUs);
    this.set(row, COLUMN.operation, this.#operationIndexOf(span));
    this.set(row, COLUMN.process, NO_PROCESS);
    this.set(row, COLUMN.outcome, OUTCOMES.indexOf(outcomeOf(span)));
    if (span.kind === "consumer" && span.links.length > 0)
      this.links.set(
        row,
        span.links.map(([traceId, id]) => hashOf(traceId, id)),
      );
    if (span.parentId === "" || span.kind === "server") {
      this.set(row, COLUMN.samplingRate, samplingRateOf(span) ?? 0);
      this.set(row, COLUMN.trace, hashOf(span.traceId, ""));
    }
    return row;
  }

  setProcess(row: number, process: Process): void {
    this.set(
      row,
      COLUMN.process,
      this.processes.indexOf(`${process.service}\n${process.scope}\n${process.instance}`, process),
    );
  }

  #operationIndexOf(span: RawSpan): number {
    const [name, peer, address] = [operationOf(span), peerOf(span), addressOf(span)];
    const [hasPath, polls] = [isPath(span, name), isPoll(span)];
    const prefix = `${span.kind} ${hasPath} ${polls}\n${peer}\n${address}\n`;
    let index = this.#operationCache.get(prefix + name);
    if (index === undefined) {
      const words = wordsOf(name, hasPath);
      index = this.operations.indexOf(prefix + words.join(" "), {
        kind: span.kind,
        words,
        isPath: hasPath,
        peer,
        isProduct: peer === productOf(span.attributes),
        address,
        isPoll: polls,
      });
      if (this.#operationCache.size === MAX_CACHED_NAMES) this.#operationCache.clear();
      this.#operationCache.set(prefix + name, index);
    }
    return index;
  }
}

/** Finds a row by its ID. It is a hash table with linear probing, because a `Map` would be larger than the spans. */
export class RowIndex {
  readonly #table: SpanTable;
  /** An open-addressing hash table. Each slot holds a row index plus 1, or 0 if it is empty. */
  readonly #slots: Int32Array;

  constructor(table: SpanTable) {
    this.#table = table;
    this.#slots = new Int32Array(2 * table.length + 1);
  }

  get(id: number): number | undefined {
    const entry = this.#slots[this.#slotOf(id)]!;
    return entry === 0 ? undefined : entry - 1;
  }

  set(row: number): void {
    this.#slots[this.#slotOf(this.#table.get(row, COLUMN.id))] = row + 1;
  }

  #slotOf(id: number): number {
    const slots = this.#slots;
    let at = (id >>> 0) % slots.length;
    while (slots[at] !== 0 && this.#table.get(slots[at]! - 1, COLUMN.id) !== id) at = (at + 1) % slots.length;
    return at;
  }
}

function hashOf(traceId: string, id: string): number {
  const digest = createDigest();
  mixString(digest, traceId);
  mixString(digest, id);
  return (digest.high >>> 11) * 0x1_0000_0000 + (digest.low >>> 0);
}

/** Adds the spans of one file to a table. */
export class SpanReader implements RecordSink {
  /** The number of records that have the form of a span, including those that are dropped. */
  spans = 0;
  readonly damagedLines = new Set<number>();
  readonly #table: SpanTable;
  readonly #scanner = new RecordScanner(this);
  #processes = new Map<string, Process | undefined>();
  /** The rows of the current group, with the keys of their processes. */
  #pending = new Map<string, number[]>();

  constructor(table: SpanTable) {
    this.#table = table;
  }

  push(text: string): void {
    this.#scanner.push(text);
  }

  /** Ends the file, and returns a sentence about its damage if it has any. */
  end(file: string): string | undefined {
    this.#scanner.end();
    const [first] = this.damagedLines;
    if (first === undefined) return undefined;
    return `${file} is truncated or is not valid JSON in ${pluralize(this.damagedLines.size, "line")}, starting with line ${first}. Only its complete spans were read.`;
  }

  onRecord(key: string, record: Readonly<Record<string, unknown>>): void {
    if (key === "resource") this.#processes.set("", readProcess(record));
    else if (key === "processes")
      for (const [id, process] of Object.entries(record))
        this.#processes.set(id, isRecord(process) ? readProcess(process) : undefined);
    else this.#addSpan(readSpan(record));
  }

  onGroupEnd(): void {
    for (const [key, rows] of this.#pending) {
      const process = this.#processes.get(key);
      if (process !== undefined) for (const row of rows) this.#table.setProcess(row, process);
    }
    this.#pending = new Map();
    this.#processes = new Map();
  }

  onDamage(line: number): void {
    this.damagedLines.add(line);
  }

  #addSpan(span: RawSpan | undefined): void {
    if (span === undefined) return;
    this.spans++;
    // An exported run has a span for each fault.
    if (span.attributes.has("lightcone.event")) return;
    if (span.attributes.has("lightcone.unfinished")) return this.#table.drop("that had not ended");
    if (
      span.id === "" ||
      !(span.startUs > 0 && span.durationUs >= 0 && Number.isFinite(span.startUs + span.durationUs))
    )
      return this.#table.drop("without an ID, a start time or a valid duration");
    const row = this.#table.add(
      span.kind === "client" && isConnect(span) ? { ...span, kind: "internal" } : span,
    );
    if (typeof span.process === "string") addToGroup(this.#pending, span.process, row);
    else this.#table.setProcess(row, span.process);
  }
}
