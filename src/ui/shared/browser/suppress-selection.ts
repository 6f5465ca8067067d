/** Prevents text selection during a drag, until the pointer is released. */
export function suppressTextSelection(): void {
  const drag = new AbortController();
  const { signal } = drag;
  addEventListener("selectstart", (event) => event.preventDefault(), { signal });
  for (const end of ["pointerup", "pointercancel"]) addEventListener(end, () => drag.abort(), { signal });
  // Clear the selection, which a Shift-click would otherwise extend.
  getSelection()?.removeAllRanges();
}
