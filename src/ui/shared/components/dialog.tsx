import { XIcon } from "lucide-react";
import { Dialog as Radix } from "radix-ui";
import { useState, type ReactNode } from "react";
import { Button } from "./controls.tsx";
import "./dialog.css";

interface Props {
  readonly title: string;
  readonly className?: string;
  /** Whether to omit the header. The title is then only for screen readers. */
  readonly isBare?: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** A modal dialog that traps focus and restores it on close. Mount it only while it is open. */
export function Dialog({ title, className = "", isBare = false, onClose, children }: Props): ReactNode {
  const [opener] = useState(() => document.activeElement);
  const restoreFocus = (event: Event): void => {
    event.preventDefault();
    if (opener instanceof HTMLElement || opener instanceof SVGElement) opener.focus();
  };
  return (
    <Radix.Root open onOpenChange={onClose}>
      <Radix.Portal>
        <Radix.Overlay className="dialog-ground" />
        <Radix.Content
          className={`dialog ${className}`}
          aria-describedby={undefined}
          onCloseAutoFocus={restoreFocus}
        >
          <header className={isBare ? "visually-hidden" : undefined}>
            <Radix.Title>{title}</Radix.Title>
            {!isBare && (
              <Button className="icon" aria-label="Close" onClick={onClose}>
                <XIcon />
              </Button>
            )}
          </header>
          {children}
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  );
}
