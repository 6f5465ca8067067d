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
  readonly judgement: CheckReport | undefined;
  readonly errors: readonly InputError[];
  readonly phase: "judging" | "done" | "canceled" | "failed";
  readonly cancel: () => void;
}

/** Maximum number of operations drawn for a history. */
const MAX_DRAWN_OPERATIONS = 5_000;

interface CheckOutcome extends Omit<HistoryCheckState, "cancel"> {
  readonly asked?: LinkedHistory;
}

/**
 * Checks a history in a new worker for each request. Changing the request or leaving the page terminates the worker
 * immediately.
 */
export function useHistoryCheck(asked: LinkedHistory): HistoryCheckState {
  const [outcome, setOutcome] = useState<CheckOutcome>({
    judgement: undefined,
    errors: [],
    phase: "judging",
  });
  const [canceled, setCanceled] = useState<LinkedHistory>();
  const isCanceled = canceled === asked;
  useEffect(() => {
    if (isCanceled) return;
    const worker = startRemote<HistoryWorkerApi>(workerAddress, "judge");
    const { source, question } = asked;
    let isCurrent = true;
    const finish = (patch: Partial<CheckOutcome>): void => {
      worker.stop();
      if (isCurrent) setOutcome((before) => ({ ...before, ...patch, asked }));
    };
    Promise.race([
      worker.api(source.files ?? source.content, source.name, {
        ...question,
        operations: MAX_DRAWN_OPERATIONS,
      }),
      worker.death,
    ]).then(
      (result) =>
        finish(
          result.ok
            ? { judgement: result.value, errors: [], phase: "done" }
            : { judgement: undefined, errors: result.error, phase: "done" },
        ),
      () => finish({ phase: "failed" }),
    );
    return () => {
      isCurrent = false;
      worker.stop();
    };
  }, [asked, isCanceled]);
  const phase = isCanceled ? "canceled" : outcome.asked === asked ? outcome.phase : "judging";
  return { ...outcome, phase, cancel: () => setCanceled(asked) };
}
