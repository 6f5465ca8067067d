import type { ReactNode } from "react";
import { Button } from "../../shared/components/controls.tsx";

interface TimedItem {
  readonly time: string;
  readonly text: ReactNode;
  /** Selects the color, such as `fault` or `leader`. */
  readonly kind?: string;
  readonly isCurrent?: boolean;
  readonly onClick: () => void;
}

/** Lists things that happened in a run as buttons, each with its time. */
export function TimedList({ label, items }: { label: string; items: readonly TimedItem[] }): ReactNode {
  return (
    <ol className="why" aria-label={label}>
      {items.map(({ time, text, kind, isCurrent, onClick }, index) => (
        // Items can be equal, and have no state.
        // oxlint-disable-next-line react/no-array-index-key
        <li key={index} className={kind}>
          <Button aria-current={isCurrent} onClick={onClick}>
            <span>{time}</span>
            <span>{text}</span>
          </Button>
        </li>
      ))}
    </ol>
  );
}
