import { useEffect, useEffectEvent } from "react";

/** Listens to an event on the window while the calling component is mounted. */
export function useWindowEvent<Name extends keyof WindowEventMap>(
  name: Name,
  onEvent: (event: WindowEventMap[Name]) => void,
  isCapturing = false,
): void {
  const handle = useEffectEvent(onEvent);
  useEffect(() => {
    const listener = (event: WindowEventMap[Name]): void => handle(event);
    addEventListener(name, listener, isCapturing);
    return () => removeEventListener(name, listener, isCapturing);
  }, [name, isCapturing]);
}

/** Handles Escape in the capture phase, so that the key does not also clear the selection. */
export function useEscape(onEscape: () => void): void {
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Escape") return;
    event.preventDefault();
    event.stopPropagation();
    onEscape();
  };
  useWindowEvent("keydown", onKeyDown, true);
}
