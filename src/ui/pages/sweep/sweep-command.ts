import { shellWord } from "../../../base/index.ts";
import { heldSettings, type Sweepable, type SweepSource } from "../../../experiments/index.ts";
import { toFactorTexts } from "./sensitivity/factor-text.ts";
import type { SweepAddress } from "../../views/experiments/sweep-address.ts";

/** The command that makes the same runs; `vary` holds the values as they were typed. */
export function sweepCommand(
  { file, set }: Pick<SweepSource, "file" | "set">,
  { vary, sample, metrics = [], seeds }: Pick<SweepAddress, "vary" | "sample" | "metrics" | "seeds">,
  params: Sweepable["params"],
): string {
  const varied = sample === undefined ? vary : toFactorTexts(vary);
  return [
    "npx lightcone sweep",
    shellWord(file),
    ...heldSettings(
      set,
      params,
      vary.map(([name]) => name),
    ).map(([path, value]) => `--set ${shellWord(`${path}=${value}`)}`),
    ...varied.map(([path, values]) => `--vary ${shellWord(`${path}=${values.replace(/,\s+/g, ",")}`)}`),
    ...(sample === undefined ? [] : [`--sample ${sample}`]),
    ...metrics.map((metric) => `--metric ${shellWord(metric)}`),
    ...(seeds === undefined ? [] : [`--seeds ${seeds}`]),
  ].join(" ");
}
