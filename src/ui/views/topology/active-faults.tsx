import { useRef, type ReactNode } from "react";
import { formatFaultLabel } from "../../../base/index.ts";
import { formatTimestamp } from "../../shared/format/time.ts";
import { fitNames } from "../../shared/components/fit-text.ts";
import { Popover } from "../../shared/components/popover.tsx";
import { useSize } from "../../shared/browser/use-size.ts";
import { faultsAt } from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";

/** Lists the faults active at the playhead, newest first. Those that do not fit in two lines go in a popover. */
export function ActiveFaults(): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  const line = useRef<HTMLDivElement>(null);
  const { width } = useSize(line);
  const letterWidth = useTheme((state) => (state.isProjector ? 10 : 6.4));
  const { playhead } = useSide();
  // Faults rarely change, so rerender only when this key does.
  usePlayhead((state) =>
    data === undefined
      ? ""
      : faultsAt(data.faults, state.event)
          .map(({ id }) => id)
          .join(),
  );
  const spans = data === undefined ? [] : faultsAt(data.faults, playhead.getState().event).toReversed();
  const names = spans.map(({ text, groups }) =>
    groups === undefined ? formatFaultLabel(text) : "partition",
  );
  const shown = fitNames(names, width / letterWidth, 2);
  const hidden = spans.length - shown;
  return (
    <div className="topology-faults" ref={line}>
      {names.slice(0, shown).map((name, index) => (
        <span key={spans[index]!.id}>
          {name}
          {(index < shown - 1 || hidden > 0) && " · "}
        </span>
      ))}
      {hidden > 0 && (
        <Popover
          label="Active faults"
          triggerClass="topology-more"
          trigger={shown === 0 ? `${hidden} active` : `+${hidden} more`}
        >
          <ul className="topology-all-faults">
            {spans.map(({ id, text, startUs }) => (
              <li key={id}>
                {formatFaultLabel(text)} <span className="quiet">since {formatTimestamp(startUs)}</span>
              </li>
            ))}
          </ul>
        </Popover>
      )}
    </div>
  );
}
