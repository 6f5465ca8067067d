import { useEffect, useMemo, useState, type ReactNode } from "react";
import type { FollowQuery, FollowResult, HopInfo, Operation } from "../../../../session/index.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { formatTime } from "../../../../base/index.ts";
import { formatSeconds } from "../../../shared/format/time.ts";
import { goToEvent } from "../../../run/state/player.ts";
import type { Selection } from "../../../run/state/selection-store.ts";
import { TimedList } from "../../common/timed-list.tsx";
import { queryEngine } from "../../../run/engine/connection.ts";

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
      <h3>{title}</h3>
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
    const request = before === undefined ? query : { ...query, before };
    void queryEngine((api) => api.follow(request)).then((result) => {
      if (!isStale && result !== undefined) setFound({ query, result });
    });
    return () => {
      isStale = true;
    };
  }, [query, before, isBehind]);
  return before;
}

interface HopListProps {
  readonly label: string;
  readonly hops: readonly HopInfo[];
  /**
   * Whether the listed node-to-node requests belong to different client operations. If so, each row shows the text of
   * its request and response instead of its latency.
   */
  readonly showsRequests: boolean;
  /**
   * What the inspector should still show after the user clicks a row, such as an operation. A click moves the playhead
   * to the event that sent the row's request. Passing this selection keeps that event from becoming selected.
   */
  readonly selection: Selection;
}

/**
 * Lists requests from one node to another, up to the time that playback has reached, with their responses. Clicking a
 * request seeks to the event that sent it.
 */
function HopList({ label, hops, showsRequests, selection }: HopListProps): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const seenUs = usePlayhead((state) => state.seenUs);
  const now = usePlayhead((state) => state.event);
  const items = hops.map((hop) => ({
    time: formatSeconds(hop.sentUs),
    text: (
      <>
        {names?.[hop.from]?.name} → {names?.[hop.to]?.name}
        {showsRequests && ` ${hop.request}`}{" "}
        <span className="second">{formatHopOutcome(hop, seenUs, showsRequests)}</span>
      </>
    ),
    isCurrent: hop.event === now,
    onClick: () => goToEvent(hop.event, selection),
  }));
  return <TimedList label={label} items={items} />;
}

function formatHopOutcome(
  { isLost, sentUs, result = "", respondedUs = Infinity }: HopInfo,
  seenUs: number,
  isShort: boolean,
): string {
  if (isLost) return "lost";
  if (respondedUs > seenUs) return isShort ? "no response yet" : "no response";
  return isShort ? result : `${result}, ${formatTime(respondedUs - sentUs)}`;
}
