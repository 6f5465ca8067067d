const REMOTE = ["PageUp", "PageDown"];
const STEPS = ["ArrowLeft", "ArrowRight", "Home", "End"];

/**
 * Controls that use keys of the transport themselves, by selector, and the keys that they keep. Every other key plays and
 * steps, also right after a click on a button: a presenter's remote sends PageUp and PageDown, and nobody aims it.
 */
const OWN_KEYS: readonly (readonly [
  selector: string,
  keys: readonly string[] | "all" | "all but a remote's",
])[] = [
  ["input:not([type=checkbox]):not([type=radio]), select", "all but a remote's"],
  ["textarea, [contenteditable]", "all"],
  ["[role=menu], [role=listbox], [role=dialog], [popover]", "all"],
  ["[role=slider]", [...STEPS, ...REMOTE]],
  ["[role=tab]", [" ", ...STEPS]],
  ["[type=radio]", [" ", "ArrowLeft", "ArrowRight"]],
  ["button, summary, [type=checkbox], [role=button]", [" "]],
];

/** Whether the control that has the focus uses this key itself. */
export function keepsKey(focused: Pick<Element, "closest">, key: string): boolean {
  return OWN_KEYS.some(([selector, keys]) => {
    const isOwn = typeof keys === "string" ? keys === "all" || !REMOTE.includes(key) : keys.includes(key);
    return isOwn && focused.closest(selector) !== null;
  });
}
