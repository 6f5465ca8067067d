/** Prevents text selection during a drag, until the pointer is released. */
export function suppressTextSelection(): void {
  const preventDefault = (event: Event): void => event.preventDefault();
  document.addEventListener("selectstart", preventDefault);
  const release = (): void => {
    document.removeEventListener("selectstart", preventDefault);
    removeEventListener("pointerup", release);
    removeEventListener("pointercancel", release);
  };
  addEventListener("pointerup", release);
  addEventListener("pointercancel", release);
  // Clear the selection, which a Shift-click would otherwise extend.
  getSelection()?.removeAllRanges();
}
