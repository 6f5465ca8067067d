/** Reads traces in a worker, and then checks the imported system on the worker pool. */
import { proxy } from "comlink";
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/session.worker.ts?worker&url";
import type { importBlobs } from "../../../../workers/traces.web.ts";
import { formatInputError, type InputError } from "../../../base/index.ts";
import {
  assumptionJobs,
  AssumptionRanking,
  fixedExperiment,
  runExperiment,
  variantJobs,
  type ExperimentProgress,
  type RankedAssumptions,
} from "../../../experiments/index.ts";
import {
  compareLatencies,
  comparisonSettings,
  formatScenario,
  type ImportedSystem,
} from "../../../importers/index.ts";
import { startEngine } from "../../run/engine/engine.ts";
import { startRemote } from "../../run/engine/remote.ts";
import { useExperiment, type ExperimentState } from "../../run/worker-pool/use-experiment.ts";

export const FILE = "system.yaml";

interface Reading {
  readonly bytes: number;
  readonly spans: number;
  readonly system?: ImportedSystem;
}

const UNREAD: Reading = { bytes: 0, spans: 0 };

export function useReading(
  files: readonly File[],
  samplingRate: number | undefined,
): ExperimentState<Reading> {
  const key = [
    "traces",
    samplingRate,
    ...files.map(({ name, size, lastModified }) => [name, size, lastModified]),
  ];
  return useExperiment(key, UNREAD, async ({ signal }, onProgress) => {
    const remote = startRemote<typeof importBlobs>(workerUrl, "trace import");
    signal.addEventListener("abort", () => remote.stop());
    try {
      const report = proxy((bytes: number, spans: number) => onProgress({ bytes, spans }));
      const result = await Promise.race([remote.api(files, samplingRate, report), remote.crashed]);
      return result.ok ? onProgress({ system: result.value }) : result.error.map(formatInputError).join("\n");
    } finally {
      remote.stop();
    }
  });
}

interface Review {
  readonly fit?: ReturnType<typeof compareLatencies>;
  readonly progress?: ExperimentProgress;
  readonly ranking?: RankedAssumptions | undefined;
}

const NOT_REVIEWED: Review = {};

export function useReview(system: ImportedSystem): ExperimentState<Review> {
  const source = { file: FILE, text: formatScenario(system), set: [] };
  return useExperiment(["review", source.text], NOT_REVIEWED, async (pool, onProgress) => {
    const { signal } = pool;
    const job = { set: comparisonSettings(system), seed: "1", recordsCalls: true };
    await runExperiment(fixedExperiment([[job]]), pool.executor(variantJobs(source)), {
      signal,
      onResults: ([result]) => onProgress({ fit: compareLatencies(system, result!.endpoints ?? []) }),
    });
    const ranking = new AssumptionRanking();
    await runExperiment(ranking, pool.executor(assumptionJobs(source)), {
      signal,
      onProgress: (progress) => onProgress({ progress }),
    });
    onProgress({ ranking: ranking.result });
  });
}

/** Returns the errors in the scenario of a system, without their places in its unsaved text. */
export async function findErrors(system: ImportedSystem, cause: string): Promise<readonly InputError[]> {
  let problem = "";
  const engine = startEngine((message) => (problem = message));
  try {
    const errors = (await engine.send((api) => api.check(formatScenario(system)))) ?? [{ problem }];
    return errors.map((error) => ({ ...error, file: cause, line: 0, column: 0 }));
  } finally {
    engine.stop();
  }
}
