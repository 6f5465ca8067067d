import { shellWord } from "../../../base/index.ts";
import {
  heldSettings,
  resultRecordOf,
  type ResultRecord,
  type Sweepable,
  type SweepSource,
} from "../../../experiments/index.ts";
import { toFactorTexts } from "./sensitivity/factor-text.ts";
import type { SweepAddress } from "../../views/experiments/sweep-address.ts";

type SweepInput = Pick<SweepAddress, "vary" | "sample" | "metrics" | "seeds">;

/** Returns the command line that produces the same runs. `vary` contains the values as typed. */
export function sweepCommand(
  { file, set }: Pick<SweepSource, "file" | "set">,
  input: SweepInput,
  params: Sweepable["params"],
): string {
  const flags = sweepFlags(set, input, params).map(([flag, value]) => `${flag} ${shellWord(value)}`);
  return ["npx lightcone sweep", shellWord(file), ...flags].join(" ");
}

/** Returns the record that lets `lightcone rerun` repeat a downloaded sweep. */
export function sweepRecord(
  source: SweepSource,
  input: SweepInput,
  params: Sweepable["params"],
): ResultRecord {
  const { seeds = 1 } = input;
  const flags = sweepFlags(source.set, { ...input, seeds }, params).map((flag) => flag.join("="));
  return resultRecordOf(
    source,
    { set: source.set, invocation: { command: "sweep", flags } },
    `1 to ${seeds}`,
  );
}

function sweepFlags(
  set: SweepSource["set"],
  { vary, sample, metrics = [], seeds }: SweepInput,
  params: Sweepable["params"],
): (readonly [flag: string, value: string])[] {
  const varied = sample === undefined ? vary : toFactorTexts(vary);
  const names = vary.map(([name]) => name);
  return [
    ...heldSettings(set, params, names).map(([path, value]) => ["--set", `${path}=${value}`] as const),
    ...varied.map(([path, values]) => ["--vary", `${path}=${values.replace(/,\s+/g, ",")}`] as const),
    ...(sample === undefined ? [] : [["--sample", sample] as const]),
    ...metrics.map((metric) => ["--metric", metric] as const),
    ...(seeds === undefined ? [] : [["--seeds", String(seeds)] as const]),
  ];
}
