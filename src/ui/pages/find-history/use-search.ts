import { proxy } from "comlink";
import { useEffect, useState } from "react";
import type { HistorySearchResult, SearchProgress, HistoryQuery } from "../../../experiments/index.ts";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";

export type Search =
  | { readonly phase: "idle" }
  | {
      readonly phase: "searching";
      readonly progress: SearchProgress | undefined;
      readonly cancel: () => void;
    }
  | { readonly phase: "done"; readonly found: HistorySearchResult }
  | { readonly phase: "failed"; readonly error: string };

const TIME_LIMIT_MS = 30_000;

const INITIAL_SEARCH: Search = { phase: "searching", progress: undefined, cancel: () => undefined };

/** Runs the search in a worker and restarts it whenever the models change. */
export function useSearch({ family, holds, broken }: HistoryQuery, budgetMs = TIME_LIMIT_MS): Search {
  const [state, setState] = useState({ of: "", search: INITIAL_SEARCH });
  const of = `${family} ${holds} ${broken}`;
  useEffect(() => {
    const pool = startWorkerPool(1);
    let isStopped = false;
    const end = (): void => {
      isStopped = true;
      pool.stop();
    };
    const show = (search: Search): void => {
      if (!isStopped) setState({ of, search });
    };
    const cancel = (): void => {
      show({ phase: "idle" });
      end();
    };
    const onProgress = proxy((progress: SearchProgress) => show({ phase: "searching", progress, cancel }));
    pool
      .call((api) => api.findHistory({ family, holds, broken }, budgetMs, onProgress))
      .then(
        (found) => {
          show({ phase: "done", found });
          end();
        },
        (error: unknown) => {
          show({ phase: "failed", error: error instanceof Error ? error.message : String(error) });
          end();
        },
      );
    return end;
  }, [of, family, holds, broken, budgetMs]);
  return state.of === of ? state.search : INITIAL_SEARCH;
}
