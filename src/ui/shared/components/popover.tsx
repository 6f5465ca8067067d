import { useRef, type ReactNode } from "react";

interface Props {
  readonly id: string;
  /** The button's label. */
  readonly words: ReactNode;
  readonly label?: string | undefined;
  readonly className?: string;
  readonly panelClass?: string;
  /** Whether a click inside closes the popover, as in a menu. */
  readonly closesOnClick?: boolean;
  readonly children: ReactNode;
}

/** Gap between the button and the panel, and minimum margin to the window edge, in pixels. */
const GAP = 6;
const EDGE = 8;

/** Positions a panel above or below its button, on the side with more space. Call it before the panel opens. */
export function positionPopover(button: HTMLElement | null, panel: HTMLElement | null): void {
  const at = button?.getBoundingClientRect();
  const style = panel?.style;
  if (at === undefined || style === undefined) return;
  const isLow = at.top > innerHeight / 2;
  const isRight = at.left > innerWidth / 2;
  style.bottom = isLow ? `${innerHeight - at.top + GAP}px` : "auto";
  style.top = isLow ? "auto" : `${at.bottom + GAP}px`;
  style.right = isRight ? `${Math.max(EDGE, innerWidth - at.right)}px` : "auto";
  style.left = isRight ? "auto" : `${Math.max(EDGE, at.left)}px`;
}

/** Shifts a panel horizontally to stay within the window. Call it after layout, when its width is known. */
export function clampToWindow(element: HTMLElement | null): void {
  if (element === null) return;
  const { left, right } = element.getBoundingClientRect();
  if (left < EDGE) Object.assign(element.style, { left: `${EDGE}px`, right: "auto" });
  else if (right > innerWidth - EDGE) Object.assign(element.style, { left: "auto", right: `${EDGE}px` });
}

/** A native popover anchored to its button. It closes on Escape and restores focus. */
export function Popover(props: Props): ReactNode {
  const { id, words, label, className, panelClass = "", closesOnClick = false, children } = props;
  const button = useRef<HTMLButtonElement>(null);
  const panel = useRef<HTMLDivElement>(null);
  return (
    <>
      <button
        ref={button}
        type="button"
        className={className}
        aria-label={label}
        popoverTarget={id}
        onClick={() => positionPopover(button.current, panel.current)}
      >
        {words}
      </button>
      {/* The buttons inside handle pointer and keyboard activation. This handler only closes the panel. */}
      {/* oxlint-disable-next-line jsx-a11y/click-events-have-key-events, jsx-a11y/no-static-element-interactions */}
      <div
        ref={panel}
        id={id}
        popover="auto"
        className={`popover ${panelClass}`}
        onToggle={() => clampToWindow(panel.current)}
        onClick={closesOnClick ? () => panel.current?.hidePopover() : undefined}
      >
        {children}
      </div>
    </>
  );
}
