const REMOTE_KEYS = ["PageUp", "PageDown"];
const STEP_KEYS = ["ArrowLeft", "ArrowRight", "Home", "End"];

/**
 * For each CSS selector, the keys that a matching focused control handles itself. All other keys control playback, even
 * while a control has focus. This matters for a presentation remote, which sends PageUp and PageDown regardless of
 * focus.
 */
const RESERVED_KEYS: readonly (readonly [
  selector: string,
  keys: readonly string[] | "all" | "all but a remote's",
])[] = [
  ["input:not([type=checkbox]):not([type=radio]), select", "all but a remote's"],
  ["textarea, [contenteditable]", "all"],
  ["[role=menu], [role=listbox], [role=dialog]", "all"],
  ["[role=slider]", [...STEP_KEYS, ...REMOTE_KEYS]],
  ["[role=tab]", [" ", ...STEP_KEYS]],
  ["[type=radio]", [" ", "ArrowLeft", "ArrowRight"]],
  ["button, summary, [type=checkbox], [role=button]", [" "]],
];

/** Returns whether the focused control handles this key itself. */
export function controlHandlesKey(focused: Pick<Element, "closest">, key: string): boolean {
  return RESERVED_KEYS.some(([selector, keys]) => {
    const isOwn =
      typeof keys === "string" ? keys === "all" || !REMOTE_KEYS.includes(key) : keys.includes(key);
    return isOwn && focused.closest(selector) !== null;
  });
}
