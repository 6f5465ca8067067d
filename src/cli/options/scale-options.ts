import { InvalidArgumentError, type Command } from "commander";
import type { InputError } from "../../base/index.ts";
import { parseScale, SCALE_FORMS } from "../../experiments/index.ts";
import { unusedFlags } from "./common.ts";

export interface ScaleFlags {
  /** The text of `--scale`, which `parseScale` accepts. */
  readonly scale?: string | undefined;
  readonly confirm?: boolean | undefined;
}

export function addScaleOptions(command: Command): void {
  command
    .option(
      "--scale <fraction>",
      "Simulate a fraction of the load on a fraction of the replicas, such as 1/100 or auto, and report full-size figures with an error",
      (text) => {
        if (parseScale(text) !== undefined) return text;
        throw new InvalidArgumentError(
          `expected auto or a fraction between 0 and 1: ${SCALE_FORMS.join(", ")}`,
        );
      },
    )
    .option("--confirm", "With --scale, test the result at full size");
}

/** Returns an error if `--confirm` is given without `--scale`. */
export function checkScaleFlags(command: Command, { scale }: ScaleFlags): readonly InputError[] {
  return unusedFlags(command, {
    confirm: scale === undefined && "only a scaled result is confirmed; add --scale",
  });
}
