import { useEffect, useState } from "react";
// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/history.worker.ts?worker&url";
import type { HistoryWorkerApi } from "../../../../workers/history.worker.ts";
import type { InputError } from "../../../base/index.ts";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { startRemote } from "../../run/engine/remote.ts";
import type { LinkedHistory } from "./history-link.ts";

export interface HistoryCheckState {
  /** Report from the last completed check. It remains available while the next check runs. */
  readonly report: CheckReport | undefined;
  readonly errors: readonly InputError[];
  readonly phase: "checking" | "done" | "canceled" | "failed";
  readonly cancel: () => void;
}

/** Maximum number of operations drawn for a history. */
const MAX_DRAWN_OPERATIONS = 5_000;

interface CheckOutcome extends Omit<HistoryCheckState, "cancel"> {
  readonly request?: LinkedHistory;
}

/**
 * Checks a history in a new worker for each request. Changing the request or leaving the page terminates the worker
 * immediately.
 */
export function useHistoryCheck(request: LinkedHistory): HistoryCheckState {
  const [outcome, setOutcome] = useState<CheckOutcome>({
    report: undefined,
    errors: [],
    phase: "checking",
  });
  const [canceled, setCanceled] = useState<LinkedHistory>();
  const isCanceled = canceled === request;
  useEffect(() => {
    if (isCanceled) return;
    const worker = startRemote<HistoryWorkerApi>(workerAddress, "judge");
    const { source, question } = request;
    let isCurrent = true;
    const finish = (patch: Partial<CheckOutcome>): void => {
      worker.stop();
      if (isCurrent) setOutcome((before) => ({ ...before, ...patch, request }));
    };
    Promise.race([
      worker.api(source.files ?? source.content, source.name, {
        ...question,
        operations: MAX_DRAWN_OPERATIONS,
      }),
      worker.crashed,
    ]).then(
      (result) =>
        finish(
          result.ok
            ? { report: result.value, errors: [], phase: "done" }
            : { report: undefined, errors: result.error, phase: "done" },
        ),
      () => finish({ phase: "failed" }),
    );
    return () => {
      isCurrent = false;
      worker.stop();
    };
  }, [request, isCanceled]);
  const phase = isCanceled ? "canceled" : outcome.request === request ? outcome.phase : "checking";
  return { ...outcome, phase, cancel: () => setCanceled(request) };
}
