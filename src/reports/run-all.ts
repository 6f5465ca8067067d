/** Runs the independent jobs of a report. */
import { fixedExperiment, type JobType } from "../experiments/index.ts";
import type { ReportHost } from "./context.ts";

/** Runs independent jobs, and returns their results in order. */
export async function runAll<Job, Output>(
  host: ReportHost,
  type: JobType<Job, Output>,
  jobs: readonly NoInfer<Job>[],
  label: string,
): Promise<Output[]> {
  const outputs: Output[] = [];
  const experiment = fixedExperiment([jobs]);
  const take = (results: readonly Output[]): void => {
    experiment.take(results);
    outputs.push(...results);
  };
  await host.run({ ...experiment, take }, type, label);
  return outputs;
}

/** Returns `count` different seeds, beginning with the report's. */
export function seedsFrom(seed: string, count: number): string[] {
  const others = Array.from({ length: count }, (_, index) => String(index + 1));
  return Array.from(new Set([seed, ...others])).slice(0, count);
}
