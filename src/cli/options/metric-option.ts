import { Option } from "commander";

export function metricOption(): Option {
  return new Option(
    "--metric <metric>",
    'Additional metric, such as "latency p99 of c1 from 2s to 6s"; repeatable',
  )
    .argParser<readonly string[]>((text, before) => [...(before ?? []), text])
    .default([], "none");
}
