import { hashValue } from "../../base/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import type { SweepSource } from "./sweep.ts";

/** The inputs that, together with the seeds, reproduce an experiment's results. */
export interface Provenance {
  readonly engine: string;
  readonly file: string;
  /** A hash of the scenario text and all settings. */
  readonly scenario: string;
  /** The settings, by path or parameter name. */
  readonly set: Readonly<Record<string, string>>;
}

export function provenanceOf({ file, text, set }: SweepSource): Provenance {
  return { engine: ENGINE, file, scenario: hashValue([text, set]), set: Object.fromEntries(set) };
}

/** A CLI command with the flags that determine its result, each as `--flag` or `--flag=value`. */
export interface Invocation {
  readonly command: string;
  readonly flags: readonly string[];
  /**
   * The `--plugin` files that the command loaded. `rerun` uses this list only to verify that the user passes the same
   * plugins again. It does not load them itself, because that would let a result file execute arbitrary code.
   */
  readonly plugins?: readonly {
    readonly file: string;
    /** The SHA-256 hash of the file, in hexadecimal. It does not cover the modules that the file imports. */
    readonly sha256: string;
    readonly programs: readonly string[];
  }[];
}

/** The record in a result file of how it was computed. It contains everything that `lightcone rerun` needs. */
export interface ResultRecord extends Provenance {
  /** The seeds of the runs, such as `1 to 10`. */
  readonly seeds: string;
  /**
   * What `lightcone rerun` repeats: the command, its flags and the scenario. The scenario's `text` is the original,
   * without the changes that flags such as `--set` make.
   */
  readonly rerun: Invocation & Pick<SweepSource, "file" | "text">;
  /** A hash of the result, which `lightcone rerun` compares with that of the new result. Null if it stopped early. */
  readonly digest?: string | null;
}

export function resultRecordOf(
  { file, text }: Pick<SweepSource, "file" | "text">,
  { set, invocation }: { readonly set: SweepSource["set"]; readonly invocation: Invocation },
  seeds: string,
): ResultRecord {
  return { ...provenanceOf({ file, text, set }), seeds, rerun: { ...invocation, file, text } };
}
