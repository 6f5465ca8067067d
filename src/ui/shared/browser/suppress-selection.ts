/** Prevents text selection during a drag, until the pointer is released. */
export function suppressTextSelection(): void {
  const refuse = (event: Event): void => event.preventDefault();
  document.addEventListener("selectstart", refuse);
  const release = (): void => {
    document.removeEventListener("selectstart", refuse);
    removeEventListener("pointerup", release);
    removeEventListener("pointercancel", release);
  };
  addEventListener("pointerup", release);
  addEventListener("pointercancel", release);
  // Clear the selection, which a Shift-click would otherwise extend.
  getSelection()?.removeAllRanges();
}
