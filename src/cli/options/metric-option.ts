import { Option } from "commander";
import type { InputError } from "../../base/index.ts";

export function metricOption(): Option {
  return new Option(
    "--metric <metric>",
    'one more metric, such as "latency p99 of c1 from 2s to 6s"; may be repeated',
  )
    .argParser<readonly string[]>((text, before) => [...(before ?? []), text])
    .default([], "none");
}

/** Errors in the setting of a scenario's metrics, under the name of the option; `asked` is what was given with it. */
export function asMetricErrors(
  errors: readonly InputError[],
  asked: readonly string[],
): readonly InputError[] {
  if (asked.length === 0) return errors;
  return errors.map((error) =>
    error.file.startsWith("--set metrics=") ? { ...error, file: "--metric" } : error,
  );
}
