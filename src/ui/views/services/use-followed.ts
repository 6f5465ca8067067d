import { useEffect, useState } from "react";
import type { FollowResult, FollowQuery } from "../../../session/index.ts";
import { traceRequests } from "../../run/engine/run-controller.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";

/** Fetches a request's hops incrementally as playback advances. `query` must be referentially stable. */
export function useFollowed(of: FollowQuery): FollowResult | undefined {
  const [found, setFound] = useState<{ readonly of: FollowQuery; readonly answer: FollowResult }>();
  const before = found?.of === of ? found.answer : undefined;
  const untilEvent = before?.untilEvent ?? -1;
  const isBehind = usePlayhead((state) => state.seenEvent > untilEvent);
  useEffect(() => {
    if (!isBehind) return;
    let isStale = false;
    void traceRequests(before === undefined ? of : { ...of, before }).then((answer) => {
      if (!isStale && answer !== undefined) setFound({ of, answer });
    });
    return () => {
      isStale = true;
    };
  }, [of, before, isBehind]);
  return before;
}
