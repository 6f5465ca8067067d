/** Third-party histories and cache traces. They are not part of this repository; docs/testing.md gives their sources and layout. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";

export const corporaFolder = process.env["LIGHTCONE_CORPORA"] || undefined;

/**
 * Reads a file from the corpora.
 *
 * @param file - A path relative to the corpora folder.
 * @throws Error if the file is missing, so that a mistyped `LIGHTCONE_CORPORA` fails instead of skipping tests.
 */
export function readCorpusFile(file: string): Buffer {
  const path = resolve(corporaFolder ?? "", file);
  if (!existsSync(path))
    throw new Error(`LIGHTCONE_CORPORA must contain ${file}, but ${path} does not exist`);
  return readFileSync(path);
}

export interface LabeledHistory {
  /** The path to pass to `readCorpusFile`. */
  readonly file: string;
  readonly model: string;
  /** Whether the history is linearizable according to its source: `valid` or `invalid`. */
  readonly verdict: string;
}

/** Lists the labeled histories, or returns an empty list if the corpora are not configured. */
export function listLabeledHistories(): LabeledHistory[] {
  if (corporaFolder === undefined) return [];
  const [, ...rows] = readCorpusFile("histories/labels.tsv").toString().trim().split("\n");
  return rows.map((row) => {
    const [file, model, verdict] = row.split("\t") as [string, string, string];
    return { file: `histories/${file}`, model, verdict };
  });
}
