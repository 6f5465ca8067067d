import type { Question } from "../../../judge/index.ts";
import { pack, unpack } from "../../run/link/pack.ts";
import { LONGEST_LINK } from "../../run/link/write-link.ts";
import type { HistorySource } from "../../views/file-import/opened-history.ts";

/** What a link to a judged history holds. */
export interface LinkedHistory {
  readonly source: HistorySource;
  readonly question: Question;
}

/** Larger files are not even tried, bytes: no text shrinks so much. */
const LARGEST = 400_000;

/** The address that holds a history and its question; undefined for one that is too large for a link, or no text. */
export async function historyHash({ source, question }: LinkedHistory): Promise<string | undefined> {
  if (source.files !== undefined || source.content.size > LARGEST) return undefined;
  const text = await source.content.text();
  // A binary file does not survive as text.
  if (text.includes("\uFFFD") || text.includes("\0")) return undefined;
  const hash = `#/history/${await pack(JSON.stringify({ name: source.name, text, question }))}`;
  return hash.length > LONGEST_LINK ? undefined : hash;
}

/** The history of a link; a sentence when it cannot be read. */
export async function readHistoryLink(packed: string): Promise<LinkedHistory | string> {
  const unpacked = await unpack(packed);
  if (!unpacked.ok) return `This link cannot be read: ${unpacked.error}.`;
  try {
    const { name, text, question } = JSON.parse(unpacked.value) as Record<string, unknown>;
    if (typeof name === "string" && typeof text === "string" && typeof question === "object")
      return { source: { name, content: new Blob([text]) }, question: question ?? {} };
  } catch {
    // Told below.
  }
  return "This link cannot be read: it holds no history.";
}
