import { hashValue } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import type { SweepSource } from "./sweep.ts";

/** What an experiment's numbers follow from, with its seeds: the same again gives the same numbers. */
export interface Provenance {
  readonly engine: string;
  readonly file: string;
  /** A digest of the document's text and of all settings. */
  readonly scenario: string;
  /** By path or parameter. */
  readonly set: Readonly<Record<string, string>>;
}

/** `set`: the settings that somebody gave, where those of `source` hold more. */
export function provenanceOf({ file, text, set }: SweepSource, given = set): Provenance {
  return { engine: ENGINE, file, scenario: hashValue([text, given]), set: Object.fromEntries(given) };
}
