import { useCallback, type ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { outcomeAt, type AttemptInfo, type Operation } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { Button } from "../../shared/components/controls.tsx";
import { useAsync } from "../../shared/browser/use-async.ts";
import { queryEngine } from "../../run/engine/connection.ts";
import "./waterfall.css";

/** Shows a request's attempts as bars on a shared time axis. Clicking an attempt seeks to its arrival. */
export function Waterfall({ operation }: { readonly operation: Operation }): ReactNode {
  const { invokeEvent, process, node, completeUs: untilUs } = operation;
  const fetch = useCallback(
    () => queryEngine((api) => api.attempts({ event: invokeEvent, process, node, untilUs })),
    [invokeEvent, process, node, untilUs],
  );
  const all = useAsync(operation, fetch) ?? [];
  const seenUs = usePlayhead((state) => state.seenUs);
  const isOver = usePlayhead((state) => outcomeAt(operation, state.seenEvent) !== "open");
  const attempts = all.filter(({ sentUs }) => sentUs <= seenUs);
  if (attempts.length === 0) return null;
  const { invokeUs } = operation;
  const overUs = isOver ? operation.completeUs : seenUs;
  const endUs = Math.max(overUs, ...attempts.map(({ respondedUs = 0 }) => Math.min(respondedUs, seenUs)));
  const offsetPercent = (us: number): string => `${(100 * (us - invokeUs)) / Math.max(1, endUs - invokeUs)}%`;
  return (
    <>
      <h3>
        <span>{attempts.length === 1 ? "One attempt" : `${attempts.length} attempts`}</span>
        <span>{formatTime(endUs - invokeUs)}</span>
      </h3>
      <ol className="waterfall" aria-label="Attempts">
        {attempts.map((attempt, index) => {
          const { number, event, sentUs, to } = attempt;
          const respondedUs = (attempt.respondedUs ?? Infinity) <= seenUs ? attempt.respondedUs : undefined;
          // Treat an attempt as abandoned when the next attempt is sent or the operation ends. This is only an
          // approximation for hedged requests, where the client keeps waiting for both attempts.
          const abandonedUs = Math.min(attempts[index + 1]?.sentUs ?? Infinity, overUs);
          const waitEndUs = Math.min(respondedUs ?? Infinity, abandonedUs);
          return (
            <li key={number}>
              <Button onClick={() => goToEvent(event)}>
                <span>
                  <b>{number}</b> {to}{" "}
                  <span className="second">
                    {formatAttemptOutcome(attempt, respondedUs, abandonedUs, isOver)}
                  </span>
                </span>
                <span className="waterfall-lane" aria-hidden="true">
                  <i
                    className={number > 1 ? "retry" : ""}
                    style={{ left: offsetPercent(sentUs), right: `calc(100% - ${offsetPercent(waitEndUs)})` }}
                  />
                  {respondedUs !== undefined && respondedUs > abandonedUs && (
                    <i
                      className="late"
                      style={{
                        left: offsetPercent(abandonedUs),
                        right: `calc(100% - ${offsetPercent(respondedUs)})`,
                      }}
                    />
                  )}
                </span>
              </Button>
            </li>
          );
        })}
      </ol>
    </>
  );
}

function formatAttemptOutcome(
  { sentUs, isLost, result = "" }: AttemptInfo,
  respondedUs: number | undefined,
  abandonedUs: number,
  isOver: boolean,
): string {
  if (isLost) return "never receives the request";
  if (respondedUs === undefined) return isOver ? "never responds" : "has not responded yet";
  const verb = result === "ok" ? "responds" : result === "fail" || result === "info" ? "fails" : result;
  const late =
    respondedUs > abandonedUs ? `, ${formatTime(respondedUs - abandonedUs)} after it was abandoned` : "";
  return `${verb} after ${formatTime(respondedUs - sentUs)}${late}`;
}
