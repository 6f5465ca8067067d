import { useEffect, useState } from "react";
import type { FollowResult, FollowQuery } from "../../../session/index.ts";
import { traceRequests } from "../../run/engine/run-controller.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";

/** Fetches a request's hops incrementally as playback advances. `query` must be referentially stable. */
export function useFollowed(query: FollowQuery): FollowResult | undefined {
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
