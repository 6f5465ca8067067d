import type { KeyboardEvent as ReactKeyboardEvent } from "react";
import { fit, follow, panBy, zoomBy } from "../diagram/view.ts";
import { redo, undo } from "../../run/engine/run-controller.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { pause, seek, toEnd, toStart } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";
import { select, selectionNow } from "../../run/state/selection-store.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { bookmarkAndAnnounce } from "../bookmarks/add-bookmark.ts";
import { playOrFocusQuestion, playOrPause, toggleReversePlayback } from "./play-actions.ts";
import { stepAndAnnounce, stepKeyEventAndAnnounce } from "./step-actions.ts";
import { useWindowEvent } from "../../shared/browser/use-window-event.ts";

/** Global shortcuts. They apply unless the focused control handles the key itself. */
const globalShortcuts: Readonly<Record<string, (event: KeyboardEvent) => void>> = {
  " ": playOrPause,
  ArrowLeft: (event) => stepAndAnnounce(-1, event.shiftKey ? selectedNode() : undefined),
  ArrowRight: (event) => stepAndAnnounce(1, event.shiftKey ? selectedNode() : undefined),
  Home: toStart,
  End: toEnd,
  PageUp: () => stepKeyEventAndAnnounce(-1),
  PageDown: () => stepKeyEventAndAnnounce(1),
  Escape: () => select({ kind: "none" }),
};

/** Single-character shortcuts. They apply only while the timeline or diagram has focus (WCAG 2.1.4). */
const characterShortcuts: Readonly<Record<string, (isPhone: boolean) => void>> = {
  j: toggleReversePlayback,
  k: pause,
  l: playOrFocusQuestion,
  m: bookmarkAndAnnounce,
  w: (isPhone) => zoomBy(1.5, isPhone),
  "+": (isPhone) => zoomBy(1.5, isPhone),
  "=": (isPhone) => zoomBy(1.5, isPhone),
  s: (isPhone) => zoomBy(1 / 1.5, isPhone),
  "-": (isPhone) => zoomBy(1 / 1.5, isPhone),
  "−": (isPhone) => zoomBy(1 / 1.5, isPhone),
  a: (isPhone) => panBy(-0.2, isPhone),
  d: (isPhone) => panBy(0.2, isPhone),
  f: fit,
  0: follow,
  ",": () => nudge(-1),
  ".": () => nudge(1),
  "?": () => setView({ isHelpOpen: true }),
};

export function useKeys(isPhone: boolean): void {
  useWindowEvent("keydown", (event) => {
    if (event.defaultPrevented) return;
    // The consistency map has no playback and defines its own shortcuts.
    if (useView.getState().models !== undefined) return;
    if (undoOrRedo(event) || event.ctrlKey || event.metaKey || event.altKey) return;
    const target = event.target instanceof Element ? event.target : document.body;
    const isTimeline = target.closest("[data-keys]") !== null;
    if (!isTimeline && controlHandlesKey(target, event.key)) return;
    const single =
      isTimeline && useView.getState().singleKeys ? characterShortcuts[event.key.toLowerCase()] : undefined;
    const action = globalShortcuts[event.key] ?? single;
    if (action === undefined) return;
    event.preventDefault();
    if (single === action) single(isPhone);
    else globalShortcuts[event.key]?.(event);
  });
}

/** Handles PageUp and PageDown as global shortcuts on a Radix control, which would otherwise use them to move the focus. */
export function handlePageKeys(event: ReactKeyboardEvent): void {
  const hasModifier = event.ctrlKey || event.metaKey || event.altKey || event.shiftKey;
  if (hasModifier || (event.key !== "PageUp" && event.key !== "PageDown")) return;
  event.preventDefault();
  globalShortcuts[event.key]?.(event.nativeEvent);
}

/** Handles the undo and redo shortcuts and returns whether it did. Text fields keep their native undo. */
function undoOrRedo(event: KeyboardEvent): boolean {
  const key = event.key.toLowerCase();
  const hasModifier = event.ctrlKey || event.metaKey;
  if (!hasModifier || event.altKey || (key !== "z" && key !== "y")) return false;
  const fields = "input[type=text], input[type=search], textarea, [contenteditable]";
  if (event.target instanceof Element && event.target.closest(fields) !== null) return false;
  const isRedo = key === "y" || event.shiftKey;
  const { info } = runNow();
  event.preventDefault();
  if (isRedo && info?.canRedo === true) void redo().then(() => announce("Redone"));
  if (!isRedo && info?.canUndo === true) void undo().then(() => announce("Undone"));
  return true;
}

function selectedNode(): number | undefined {
  const selection = selectionNow();
  if (selection.kind === "node") return selection.node;
  if (selection.kind !== "event") return undefined;
  return runNow().data?.columns.node[selection.event];
}

function nudge(direction: 1 | -1): void {
  pause();
  const { spanUs } = useView.getState();
  const defaultStepUs = (runNow().data?.medianFlightUs ?? 5_000) * 5;
  seek(playheadNow().timeUs + direction * (spanUs > 0 ? spanUs / 10 : defaultStepUs));
}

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
