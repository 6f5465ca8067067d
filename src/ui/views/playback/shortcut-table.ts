/**
 * A row in the keyboard shortcut table. If `needsFocus` is set, the shortcut works only while the timeline or diagram
 * has focus.
 */
interface ShortcutRow {
  readonly keys: string;
  readonly description: string;
  readonly needsFocus: boolean;
}

export const SHORTCUT_ROWS: readonly ShortcutRow[] = [
  { keys: "Space", description: "Play or pause", needsFocus: false },
  { keys: "Left Right", description: "Step back, step one event", needsFocus: false },
  {
    keys: "Shift+Left Shift+Right",
    description: "Previous and next event of the selected node",
    needsFocus: false,
  },
  {
    keys: "PageUp PageDown",
    description: "Previous and next key event: a fault, an election, a commit",
    needsFocus: false,
  },
  { keys: "Home End", description: "To the start, to the end of what is computed", needsFocus: false },
  { keys: "Ctrl+K", description: "Find a command, node, key event, operation or time", needsFocus: false },
  {
    keys: "Ctrl+Z Ctrl+Shift+Z",
    description: "Undo, redo the last edit of the run; also Ctrl+Y",
    needsFocus: false,
  },
  {
    keys: "Esc",
    description: "Clear the selection; from the map of models back to the run",
    needsFocus: false,
  },
  {
    keys: "Up Down",
    description: "On the map of models: to a stronger one, to a weaker one",
    needsFocus: false,
  },
  {
    keys: "Up Down",
    description: "In the diagram: to other lanes, if not all are visible",
    needsFocus: true,
  },
  { keys: "J K L", description: "Play backwards, pause, play", needsFocus: true },
  { keys: ", .", description: "Back and forward by a tenth of the shown time", needsFocus: true },
  { keys: "M", description: "Bookmark this time", needsFocus: true },
  { keys: "W S", description: "Zoom in and out; also + and −", needsFocus: true },
  { keys: "A D", description: "Move the diagram to earlier and later times", needsFocus: true },
  { keys: "F", description: "Fit: all that was played", needsFocus: true },
  { keys: "0", description: "Follow the playhead again", needsFocus: true },
  { keys: "?", description: "This list", needsFocus: true },
];
