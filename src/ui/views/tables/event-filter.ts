import { formatFaultLabel } from "../../../base/index.ts";
import { EventKind, type RunInfo, type Columns } from "../../../session/index.ts";
import { eventKindLabel } from "../../run/data/event-labels.ts";
import { hasWord, searchWords, tokensOf } from "./search-words.ts";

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
    const hasTag = kind !== EventKind.start && kind !== EventKind.disk && kind !== EventKind.fault;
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
