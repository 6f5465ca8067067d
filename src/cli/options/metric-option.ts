import { Option } from "commander";

export function metricOption(): Option {
  return new Option(
    "--metric <metric>",
    'one more metric, such as "latency p99 of c1 from 2s to 6s"; may be repeated',
  )
    .argParser<readonly string[]>((text, before) => [...(before ?? []), text])
    .default([], "none");
}
