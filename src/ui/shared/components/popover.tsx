import { useRef, type ReactNode } from "react";

interface Props {
  readonly id: string;
  /** The words on the button. */
  readonly words: ReactNode;
  readonly label?: string | undefined;
  readonly className?: string;
  readonly panelClass?: string;
  /** For lists of commands: choosing one closes it. */
  readonly closesOnClick?: boolean;
  readonly children: ReactNode;
}

/** Distance from the button to the panel, and from the panel to the window's edge, px. */
const GAP = 6;
const EDGE = 8;

/** Puts a panel that is about to open below or above its button, on the side with more room. */
export function placeBeside(button: HTMLElement | null, panel: HTMLElement | null): void {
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

/** Called after layout, when the panel has its width. */
export function keepInside(element: HTMLElement | null): void {
  if (element === null) return;
  const { left, right } = element.getBoundingClientRect();
  if (left < EDGE) Object.assign(element.style, { left: `${EDGE}px`, right: "auto" });
  else if (right > innerWidth - EDGE) Object.assign(element.style, { left: "auto", right: `${EDGE}px` });
}

/** The browser's own popover beside its button: it closes with Escape and gives the focus back. */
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
        onClick={() => placeBeside(button.current, panel.current)}
      >
        {words}
      </button>
      {/* A click is what its buttons make of it, by pointer or key; the panel only goes away with it. */}
      {/* oxlint-disable-next-line jsx-a11y/click-events-have-key-events, jsx-a11y/no-static-element-interactions */}
      <div
        ref={panel}
        id={id}
        popover="auto"
        className={`popover ${panelClass}`}
        onToggle={() => keepInside(panel.current)}
        onClick={closesOnClick ? () => panel.current?.hidePopover() : undefined}
      >
        {children}
      </div>
    </>
  );
}
