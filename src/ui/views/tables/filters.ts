import { formatFaultLabel } from "../../../base/index.ts";
import {
  EventKind,
  formatClientOperation,
  outcomeAt,
  type Columns,
  type Operation,
  type RunInfo,
} from "../../../session/index.ts";
import { eventKindLabel } from "../../run/data/event-labels.ts";

/**
 * A predicate over event records. Every search word must match the record's node, peer, message or timer name, kind, or
 * description.
 */
export type EventFilter = (columns: Columns, record: number) => boolean;

const NO_TEXTS: ReadonlyMap<number, string> = new Map();

/**
 * Builds a filter, or returns undefined for an empty search. The nodes, tags, and kinds that match each word are
 * precomputed, so a word costs four table lookups per record.
 *
 * @param texts - Descriptions of individual records, such as faults. Without them, only the record's columns are
 *   searched.
 */
export function eventFilter(
  info: RunInfo,
  search: string,
  texts: ReadonlyMap<number, string> = NO_TEXTS,
): EventFilter | undefined {
  const words = searchWords(search);
  if (words.length === 0) return undefined;
  const tables = words.map((word) => ({
    word,
    nodes: info.nodes.map(({ name }) => name.toLowerCase() === word),
    tags: info.tags.map(({ name }) => name.toLowerCase().includes(word)),
    kinds: Object.values(EventKind).map((kind) => eventKindLabel(kind).includes(word)),
  }));
  return (columns, record) => {
    const kind = columns.kind[record]!;
    const hasTag =
      kind !== EventKind.start &&
      kind !== EventKind.disk &&
      kind !== EventKind.io &&
      kind !== EventKind.fault;
    const text = texts.get(record);
    const tokens = text === undefined ? [] : tokensOf(`${text} ${formatFaultLabel(text)}`);
    return tables.every(
      ({ word, nodes, tags, kinds }) =>
        nodes[columns.node[record]!] === true ||
        nodes[columns.peer[record]!] === true ||
        (hasTag && tags[columns.tag[record]!] === true) ||
        (text === undefined ? kinds[kind - 1] === true : eventKindLabel(kind, text).includes(word)) ||
        hasWord(tokens, word),
    );
  };
}

/** Maps the outcome names in the table to outcomes. */
const OUTCOMES: ReadonlyMap<string, ReturnType<typeof outcomeAt>> = new Map([
  ["ok", "ok"],
  ["fail", "fail"],
  ["info", "info"],
  ["unknown", "info"],
  ["pending", "open"],
]);

export interface OperationFilter {
  /**
   * The outcomes named in the search text, such as `ok` or `fail`. `isMatch` ignores them, so the caller must check
   * them itself: an operation's displayed outcome changes as playback advances.
   */
  readonly outcomes: readonly ReturnType<typeof outcomeAt>[];
  /**
   * Returns whether every search word, except those that name an outcome (such as `ok` or `fail`), matches the
   * operation's client or request.
   */
  readonly isMatch: (operation: Operation) => boolean;
}

/** Builds a filter, or returns undefined for an empty search. */
export function operationFilter(info: RunInfo, search: string): OperationFilter | undefined {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return undefined;
  const outcomes = words.flatMap((word) => OUTCOMES.get(word) ?? []);
  const others = words.filter((word) => !OUTCOMES.has(word));
  const clients = info.nodes.map(({ name }) => name.toLowerCase());
  const isMatch = (operation: Operation): boolean => {
    const text = formatClientOperation(operation, "open").toLowerCase();
    return others.every((word) => clients[operation.node] === word || text.includes(word));
  };
  return { outcomes, isMatch };
}

/** Splits a search into lowercase words, all of which must match. */
export function searchWords(search: string): string[] {
  return search.toLowerCase().split(/\s+/).filter(Boolean);
}

/** Splits text into searchable tokens. */
export function tokensOf(text: string): string[] {
  return text.toLowerCase().split(/[\s|[\]]+/);
}

/**
 * Returns whether a word matches any token. Short words must match exactly, so `k1` does not match `k10`. Longer words
 * may match a substring.
 */
export function hasWord(tokens: readonly string[], word: string): boolean {
  return tokens.some((token) => token === word || (word.length > 2 && token.includes(word)));
}
