import { useEffect, useState } from "react";
// Vite resolves this import to the URL of the built worker.
// oxlint-disable-next-line import/default
import workerAddress from "../../../../workers/history.worker.ts?worker&url";
import type { JudgeHistory } from "../../../../workers/history.worker.ts";
import type { InputError } from "../../../base/index.ts";
import type { Judgement } from "../../../judge/index.ts";
import { startRemote } from "../../run/engine/remote.ts";
import type { LinkedHistory } from "./history-link.ts";

export interface JudgementState {
  /** Report from the last completed check. It remains available while the next check runs. */
  readonly judgement: Judgement | undefined;
  readonly errors: readonly InputError[];
  readonly phase: "judging" | "done" | "cancelled" | "failed";
  readonly cancel: () => void;
}

/** Maximum number of operations drawn for a history. */
const MOST_DRAWN = 5_000;

interface Answer extends Omit<JudgementState, "cancel"> {
  readonly asked?: LinkedHistory;
}

/**
 * Checks a history in a new worker for each request. Changing the request or leaving the page terminates the worker
 * immediately.
 */
export function useJudgement(asked: LinkedHistory): JudgementState {
  const [answer, setAnswer] = useState<Answer>({ judgement: undefined, errors: [], phase: "judging" });
  const [cancelled, setCancelled] = useState<LinkedHistory>();
  const isCancelled = cancelled === asked;
  useEffect(() => {
    if (isCancelled) return;
    const worker = startRemote<JudgeHistory>(workerAddress, "judge");
    const { source, question } = asked;
    let isWanted = true;
    const tell = (news: Partial<Answer>): void => {
      worker.stop();
      if (isWanted) setAnswer((before) => ({ ...before, ...news, asked }));
    };
    Promise.race([
      worker.api(source.files ?? source.content, source.name, { ...question, operations: MOST_DRAWN }),
      worker.death,
    ]).then(
      (judged) =>
        tell(
          judged.ok
            ? { judgement: judged.value, errors: [], phase: "done" }
            : { judgement: undefined, errors: judged.error, phase: "done" },
        ),
      () => tell({ phase: "failed" }),
    );
    return () => {
      isWanted = false;
      worker.stop();
    };
  }, [asked, isCancelled]);
  const phase = isCancelled ? "cancelled" : answer.asked === asked ? answer.phase : "judging";
  return { ...answer, phase, cancel: () => setCancelled(asked) };
}
