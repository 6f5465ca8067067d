import {
  constantSettings,
  resultRecordOf,
  type ResultRecord,
  type SweepFormInfo,
  type SweepSource,
} from "../../../experiments/index.ts";
import { toFactorTexts } from "./form/values-form.ts";
import type { SweepUrl } from "../../views/experiments/experiment-urls.ts";
import { commandLine } from "../../views/experiments/command-line.ts";

type SweepInput = Pick<SweepUrl, "vary" | "sample" | "metrics" | "seeds">;

/** Returns the command line that produces the same runs. `vary` contains the values as typed. */
export function sweepCommand(
  { file, set }: Pick<SweepSource, "file" | "set">,
  input: SweepInput,
  params: SweepFormInfo["params"],
): string {
  return commandLine("sweep", { file, set: [] }, sweepFlags(set, input, params));
}

/** Returns the provenance record stored in a downloaded sweep, which lets `lightcone rerun` repeat the sweep. */
export function sweepRecord(
  source: SweepSource,
  input: SweepInput,
  params: SweepFormInfo["params"],
): ResultRecord {
  const { seeds = 1 } = input;
  const flags = sweepFlags(source.set, { ...input, seeds }, params).map((flag) => flag.join("="));
  return resultRecordOf(
    source,
    { set: source.set, invocation: { command: "sweep", flags } },
    `1 to ${seeds}`,
  );
}

export function sweepFlags(
  set: SweepSource["set"],
  { vary, sample, metrics = [], seeds }: SweepInput,
  params: SweepFormInfo["params"],
): (readonly [flag: string, value: string])[] {
  const varied = sample === undefined ? vary : toFactorTexts(vary);
  const names = vary.map(([name]) => name);
  return [
    ...constantSettings(set, params, names).map(([path, value]) => ["--set", `${path}=${value}`] as const),
    ...varied.map(([path, values]) => ["--vary", `${path}=${values.replace(/,\s+/g, ",")}`] as const),
    ...(sample === undefined ? [] : [["--sample", sample] as const]),
    ...metrics.map((metric) => ["--metric", metric] as const),
    ...(seeds === undefined ? [] : [["--seeds", String(seeds)] as const]),
  ];
}
