import { proxy } from "comlink";
import type { HistorySearchResult, SearchProgress, HistoryQuery } from "../../../experiments/index.ts";
import { useExperiment, type ExperimentState } from "../../run/worker-pool/use-experiment.ts";

interface Search {
  readonly progress?: SearchProgress;
  readonly found?: HistorySearchResult;
}

const TIME_LIMIT_MS = 30_000;

/** Runs the search in a worker and restarts it whenever the models change. */
export function useSearch(query: HistoryQuery, budgetMs = TIME_LIMIT_MS): ExperimentState<Search> {
  return useExperiment<Search>(
    ["history", query, budgetMs],
    {},
    async (pool, onProgress) => {
      const report = proxy((progress: SearchProgress) => onProgress({ progress }));
      onProgress({ found: await pool.call((api) => api.findHistory(query, budgetMs, report)) });
    },
    { maxWorkers: 1 },
  );
}
