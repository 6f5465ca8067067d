import { Popover as Radix } from "radix-ui";
import { useRef, useState, type ReactNode } from "react";

interface Props {
  /** The content of the button. */
  readonly trigger: ReactNode;
  /** The accessible name of the button, if it differs from its content. */
  readonly triggerLabel?: string;
  readonly triggerClass?: string;
  /** The accessible name of the panel. */
  readonly label: string;
  readonly className?: string;
  readonly align?: "start" | "end";
  /** Whether a click inside closes the popover, as in a menu. */
  readonly closesOnClick?: boolean;
  readonly children: ReactNode;
}

/** A button that opens a Radix popover in the app's style. The children are mounted only while it is open. */
export function Popover(props: Props): ReactNode {
  const { trigger, triggerLabel, triggerClass, label, className = "", align = "start" } = props;
  const [isOpen, setOpen] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    // Focus the button now. If the click opens a dialog, that dialog then returns the focus to the button when it
    // closes.
    button.current?.focus();
    setOpen(false);
  };
  return (
    <Radix.Root open={isOpen} onOpenChange={setOpen}>
      <Radix.Trigger ref={button} className={triggerClass} aria-label={triggerLabel}>
        {trigger}
      </Radix.Trigger>
      <Radix.Portal>
        <Radix.Content
          className={`popover ${className}`}
          aria-label={label}
          align={align}
          sideOffset={6}
          collisionPadding={8}
          onClick={props.closesOnClick === true ? close : undefined}
        >
          {props.children}
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  );
}
