import { useEffect, useState } from "react";
import type { Followed, FollowOf } from "../../../session/index.ts";
import { followed } from "../../run/engine/run-controller.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";

/** Fetches a request's hops incrementally as playback advances. `of` must be referentially stable. */
export function useFollowed(of: FollowOf): Followed | undefined {
  const [found, setFound] = useState<{ readonly of: FollowOf; readonly answer: Followed }>();
  const before = found?.of === of ? found.answer : undefined;
  const untilEvent = before?.untilEvent ?? -1;
  const isBehind = usePlayhead((state) => state.seenEvent > untilEvent);
  useEffect(() => {
    if (!isBehind) return;
    let isStale = false;
    void followed(before === undefined ? of : { ...of, before }).then((answer) => {
      if (!isStale && answer !== undefined) setFound({ of, answer });
    });
    return () => {
      isStale = true;
    };
  }, [of, before, isBehind]);
  return before;
}
