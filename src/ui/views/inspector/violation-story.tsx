import { useEffect, useState, type ReactNode } from "react";
import type { CheckView, StoryLine } from "../../../session/index.ts";
import { explainViolation } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { goToEvent } from "../../run/state/player.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Lists the causes of a violation in chronological order: operations, faults, leader changes, and replica state. */
export function ViolationStory({ check }: { readonly check: CheckView }): ReactNode {
  const lines = useStory(check);
  if (lines === undefined || lines.length === 0) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <ol className="why story" aria-label={`Why ${check.name} is violated`}>
      {lines.map(({ kind, event, timeUs, text }, index) => (
        <li key={uniqueKey(`${event} ${text}`)} className={kind}>
          <button type="button" aria-current={event === check.event} onClick={() => goToEvent(event)}>
            <span>{timeUs === lines[index - 1]?.timeUs ? "" : formatSeconds(timeUs)}</span>
            <span>{text}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}

function useStory(check: CheckView): readonly StoryLine[] | undefined {
  const [story, setStory] = useState<{ readonly of: CheckView; readonly lines: readonly StoryLine[] }>();
  useEffect(() => {
    let isStale = false;
    void explainViolation(check).then((lines) => {
      if (!isStale) setStory({ of: check, lines });
    });
    return () => {
      isStale = true;
    };
  }, [check]);
  return story?.of === check ? story.lines : undefined;
}
