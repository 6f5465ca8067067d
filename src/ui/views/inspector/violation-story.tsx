import type { ReactNode } from "react";
import type { CheckView } from "../../../session/index.ts";
import { explainViolation } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { goToEvent } from "../../run/state/player.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { TimedList } from "../common/timed-list.tsx";

/** Lists the causes of a violation in chronological order: operations, faults, leader changes, and replica state. */
export function ViolationStory({ check }: { readonly check: CheckView }): ReactNode {
  const lines = useAsync(check, explainViolation) ?? [];
  const items = lines.map(({ kind, event, timeUs, text }, index) => ({
    kind,
    time: timeUs === lines[index - 1]?.timeUs ? "" : formatSeconds(timeUs),
    text,
    isCurrent: event === check.event,
    onClick: () => goToEvent(event),
  }));
  return items.length > 0 && <TimedList label={`Why ${check.name} is violated`} items={items} />;
}
