import { useRef, useState, type ReactNode } from "react";
import { Button } from "./controls.tsx";
import { onDemand, usePrefetch } from "./on-demand.tsx";
import type { PanelProps } from "./popover-panel.tsx";

const loadPanel = (): Promise<typeof import("./popover-panel.tsx")> => import("./popover-panel.tsx");
const Panel = onDemand(async () => (await loadPanel()).PopoverPanel);

interface Props extends PanelProps {
  /** The content of the button. */
  readonly trigger: ReactNode;
  /** The accessible name of the button, if it differs from its content. */
  readonly triggerLabel?: string;
  readonly triggerClass?: string;
}

/** A button that opens a popover in the app's style. The children are mounted only while it is open. */
export function Popover({ trigger, triggerLabel, triggerClass, ...panel }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  usePrefetch(loadPanel);
  return (
    <>
      <Button
        ref={button}
        className={triggerClass}
        aria-label={triggerLabel}
        aria-haspopup="dialog"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {trigger}
      </Button>
      {isOpen && <Panel {...panel} button={button} onClose={() => setOpen(false)} />}
    </>
  );
}
