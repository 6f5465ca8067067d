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

export function provenanceOf({ file, text, set }: SweepSource): Provenance {
  return { engine: ENGINE, file, scenario: hashValue([text, set]), set: Object.fromEntries(set) };
}

/** A CLI command with the flags that determine its result, each as `--flag` or `--flag=value`. */
export interface Invocation {
  readonly command: string;
  readonly flags: readonly string[];
}

/** What a result file records about its origin. `lightcone rerun` needs nothing else. */
export interface ResultRecord extends Provenance {
  /** The seeds of the runs, such as `1 to 10`. */
  readonly seeds: string;
  /** `text` is the scenario before the flags apply. */
  readonly rerun: Invocation & Pick<SweepSource, "file" | "text">;
}

export function resultRecordOf(
  { file, text }: Pick<SweepSource, "file" | "text">,
  { set, invocation }: { readonly set: SweepSource["set"]; readonly invocation: Invocation },
  seeds: string,
): ResultRecord {
  return { ...provenanceOf({ file, text, set }), seeds, rerun: { ...invocation, file, text } };
}
