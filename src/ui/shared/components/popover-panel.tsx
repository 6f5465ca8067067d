import { Popover } from "radix-ui";
import { useRef, type ReactNode, type RefObject } from "react";

export interface PanelProps {
  /** The accessible name of the panel. */
  readonly label: string;
  readonly className?: string;
  readonly align?: "start" | "end";
  /** Whether a click inside closes the popover, as in a menu. */
  readonly closesOnClick?: boolean;
  readonly children: ReactNode;
}

interface Props extends PanelProps {
  readonly button: RefObject<HTMLButtonElement | null>;
  readonly onClose: () => void;
}

/** The open panel of a `Popover`. It is a separate module so that its positioning code loads on demand. */
export function PopoverPanel(props: Props): ReactNode {
  const { button, label, className = "", align = "start", onClose } = props;
  const hasLeft = useRef(false);
  const close = (): void => {
    // Focus the button now. If the click opens a dialog, that dialog then returns the focus to the button when it
    // closes.
    if (!hasLeft.current) button.current?.focus();
    onClose();
  };
  return (
    <Popover.Root open onOpenChange={close}>
      <Popover.Anchor virtualRef={button} />
      <Popover.Portal>
        <Popover.Content
          className={`popover ${className}`}
          aria-label={label}
          align={align}
          sideOffset={6}
          collisionPadding={8}
          onClick={props.closesOnClick === true ? close : undefined}
          onInteractOutside={(event) => {
            // The button's own click handler closes the panel.
            if (button.current?.contains(event.target as Node) === true) event.preventDefault();
            else hasLeft.current = true;
          }}
        >
          {props.children}
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}
