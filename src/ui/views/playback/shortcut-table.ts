type Shortcut = readonly [keys: string, description: string];

const GLOBAL: readonly Shortcut[] = [
  ["Space", "Play or pause"],
  ["Left Right", "Step back, step one event"],
  ["Shift+Left Shift+Right", "Previous and next event of the selected node"],
  ["PageUp PageDown", "Previous and next key event: a fault, an election, a commit"],
  ["Home End", "To the start, to the end of what is computed"],
  ["Ctrl+K", "Find a command, node, key event, operation or time"],
  ["Ctrl+Z Ctrl+Shift+Z", "Undo, redo the last edit of the run; also Ctrl+Y"],
  ["Esc", "Clear the selection; from the map of models back to the run"],
  ["Up Down", "On the map of models: to a stronger one, to a weaker one"],
];

/** These work only while the timeline or the diagram has focus. */
const FOCUSED: readonly Shortcut[] = [
  ["Up Down", "In the diagram: to other lanes, if not all are visible"],
  ["J K L", "Play backwards, pause, play"],
  [", .", "Back and forward by a tenth of the shown time"],
  ["M", "Bookmark this time"],
  ["W S", "Zoom in and out; also + and −"],
  ["A D", "Move the diagram to earlier and later times"],
  ["F", "Fit: all that was played"],
  ["0", "Follow the playhead again"],
  ["?", "This list"],
];

export const SHORTCUT_ROWS = [GLOBAL, FOCUSED].flatMap((group) =>
  group.map(([keys, description]) => ({ keys, description, needsFocus: group === FOCUSED })),
);
