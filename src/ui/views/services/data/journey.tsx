import { useEffect, useMemo, useState, type ReactNode } from "react";
import type { FollowQuery, FollowResult, Operation } from "../../../../session/index.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { HopList } from "../hop-list.tsx";
import { traceRequests } from "../../../run/engine/run-controller.ts";

interface Props {
  readonly operation: Operation;
}

/** Shows how an update propagated beyond the system that the client called, and the other requests for its key. */
export function Journey({ operation }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      {operation.f !== "read" && <UpdateHops operation={operation} />}
      <details className="all-settings" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Request history of {operation.key}</summary>
        {isOpen && <KeyRequests operation={operation} />}
      </details>
    </>
  );
}

/**
 * Lists an update's downstream hops. A queue may hold it for a long time and deliver it more than once, so each
 * delivery gets a line.
 */
function UpdateHops({ operation }: Props): ReactNode {
  const query = useMemo((): FollowQuery => {
    const { key, index: operationId, invokeEvent: event } = operation;
    return { key, operationId, event };
  }, [operation]);
  const nodes = useRun((state) => state.info?.nodes);
  const seenUs = usePlayhead((state) => state.seenUs);
  const all = useFollowed(query)?.hops.filter(({ sentUs }) => sentUs <= seenUs) ?? [];
  // List only the requests that servers sent. The `Waterfall` component above this one already shows the requests that
  // the client sent.
  const hops = all.filter(({ from }) => from !== operation.node);
  const isEnqueued = all.some(({ to }) => nodes?.[to]?.isAsync === true);
  if (hops.length === 0 && !isEnqueued) return null;
  const title = "Downstream processing";
  return (
    <>
      <h3>
        <span>{title}</span>
      </h3>
      {hops.length === 0 ? (
        <p className="quiet">No consumer has received it yet.</p>
      ) : (
        <HopList label={title} hops={hops} showsRequests={false} selection={selectionOf(operation)} />
      )}
    </>
  );
}

/** Lists the requests for the operation's key, newest first. */
function KeyRequests({ operation }: Props): ReactNode {
  const { key, completeEvent: event } = operation;
  const query = useMemo((): FollowQuery => ({ key: operation.key, event }), [operation, event]);
  const seenUs = usePlayhead((state) => state.seenUs);
  const found = useFollowed(query);
  if (found === undefined) return <p className="quiet">Loading…</p>;
  const hops = found.hops.filter(({ sentUs }) => sentUs <= seenUs).toReversed();
  return (
    <HopList label={`Requests for ${key}`} hops={hops} showsRequests selection={selectionOf(operation)} />
  );
}

const selectionOf = ({ index }: Operation) => ({ kind: "operation", index }) as const;

/** Fetches a request's hops incrementally as playback advances. `query` must be referentially stable. */
function useFollowed(query: FollowQuery): FollowResult | undefined {
  const [found, setFound] = useState<{ readonly query: FollowQuery; readonly result: FollowResult }>();
  const before = found?.query === query ? found.result : undefined;
  const untilEvent = before?.untilEvent ?? -1;
  const isBehind = usePlayhead((state) => state.seenEvent > untilEvent);
  useEffect(() => {
    if (!isBehind) return;
    let isStale = false;
    void traceRequests(before === undefined ? query : { ...query, before }).then((result) => {
      if (!isStale && result !== undefined) setFound({ query, result });
    });
    return () => {
      isStale = true;
    };
  }, [query, before, isBehind]);
  return before;
}
