import { autocompletion } from "@codemirror/autocomplete";
import { indentWithTab } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import {
  type EditorState,
  Prec,
  StateEffect,
  StateField,
  Transaction,
  type Extension,
} from "@codemirror/state";
import { Decoration, EditorView, keymap, type DecorationSet } from "@codemirror/view";
import { basicSetup } from "codemirror";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { tags } from "@lezer/highlight";
import { completeScenario } from "./completions.ts";
import { useDraft, write, type Draft } from "./draft.ts";
import { hoverHelp } from "./hover-help.ts";
import { toDiagnostics } from "./problems.ts";

/**
 * Monochrome syntax highlighting: bold keys, plain values, muted punctuation. Elsewhere in the UI, colors stand for
 * things in the simulated system, so the editor colors only errors.
 */
const highlightStyle = HighlightStyle.define([
  { tag: tags.propertyName, color: "var(--ink)", fontWeight: "var(--weight-strong)" },
  { tag: tags.content, color: "var(--ink)" },
  { tag: [tags.string, tags.special(tags.string)], color: "var(--ink-2)" },
  { tag: [tags.lineComment, tags.meta], color: "var(--ink-3)", fontStyle: "italic" },
  { tag: [tags.separator, tags.punctuation, tags.squareBracket, tags.brace], color: "var(--ink-2)" },
]);

const baseTheme = EditorView.theme({
  "&": { height: "100%", fontSize: "var(--text-s)", backgroundColor: "var(--paper)", color: "var(--ink)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "var(--lead-s)" },
  ".cm-content": { caretColor: "var(--accent)", padding: "var(--s-1) 0" },
  ".cm-cursor, .cm-dropCursor": { borderLeft: "2px solid var(--accent)" },
  ".cm-gutters": { backgroundColor: "var(--paper)", color: "var(--ink-3)", border: "0" },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "var(--sunk)" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor: "var(--accent-wash)",
  },
  ".cm-selectionMatch": { backgroundColor: "var(--sunk)" },
  "&.cm-focused .cm-matchingBracket": { backgroundColor: "var(--accent-wash)", color: "inherit" },
  "&.cm-focused .cm-nonmatchingBracket": { backgroundColor: "var(--fault-wash)", color: "inherit" },
  ".cm-foldPlaceholder": { background: "var(--sunk)", border: "0", color: "var(--ink-2)" },
  ".cm-tooltip": {
    background: "var(--paper)",
    border: "var(--line-hair) solid var(--edge)",
    borderRadius: "var(--radius-m)",
    boxShadow: "var(--shadow-overlay)",
    zIndex: "var(--z-overlay)",
    font: "var(--weight) var(--text-s) / var(--lead-s) var(--sans)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": { fontFamily: "var(--mono)", maxHeight: "216px" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": {
    padding: "0 var(--s-2)",
    lineHeight: "24px",
    color: "var(--ink)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]": {
    background: "var(--accent-wash)",
    color: "var(--accent)",
  },
  ".cm-completionMatchedText": { textDecoration: "none", fontWeight: "var(--weight-strong)" },
  ".cm-completionDetail": { marginLeft: "var(--s-3)", fontStyle: "normal", color: "var(--ink-3)" },
  "li[aria-selected] .cm-completionDetail": { color: "inherit" },
  ".cm-tooltip.cm-completionInfo": {
    padding: "var(--s-2) var(--s-3)",
    maxWidth: "280px",
    color: "var(--ink-2)",
  },
  ".cm-lintRange-error": {
    backgroundImage: "none",
    textDecoration: "underline wavy var(--invalid) 1px",
    textUnderlineOffset: "3px",
    paddingBottom: "0",
  },
  ".cm-lintRange-active": { backgroundColor: "var(--fault-wash)" },
  ".cm-lint-marker": { width: "8px", height: "8px" },
  ".cm-lint-marker-error": { content: "normal", background: "var(--invalid)", borderRadius: "50%" },
  ".cm-diagnostic": { padding: "var(--s-2) var(--s-3)", fontFamily: "var(--sans)", whiteSpace: "normal" },
  ".cm-diagnostic-error": { borderLeft: "2px solid var(--invalid)" },
  ".cm-diagnosticAction": {
    font: "var(--weight-strong) var(--text-s) / var(--lead-s) var(--sans)",
    minHeight: "24px",
    color: "var(--paper)",
    background: "var(--accent)",
    borderRadius: "var(--radius-m)",
    padding: "0 var(--s-2)",
    margin: "var(--s-1) 0 0",
  },
  ".cm-panels": { background: "var(--paper)", color: "var(--ink)", zIndex: "1" },
  ".cm-panels.cm-panels-bottom": { borderTop: "var(--line-hair) solid var(--rule)" },
  ".cm-panel.cm-search": { fontFamily: "var(--sans)", padding: "var(--s-2)" },
  ".cm-panel.cm-search label": { fontSize: "var(--text-xs)" },
  ".cm-textfield, .cm-button": {
    background: "none",
    color: "inherit",
    border: "1px solid var(--edge)",
    fontSize: "inherit",
  },
  ".cm-moved": { backgroundColor: "var(--accent-wash)", boxShadow: "inset 2.5px 0 var(--accent)" },
  ".cm-searchMatch": { backgroundColor: "var(--candidate-wash)", outline: "1px solid var(--candidate)" },
});

/** Offsets of the lines written by an external change. */
const changedLines = StateEffect.define<readonly number[]>();
const line = Decoration.line({ class: "cm-moved" });

/** Highlights the lines written by the last external change, such as a new fault, a new component, or an undo. */
const lastChangeHighlight = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (before, { changes, docChanged, effects }) => {
    const found = effects.find((effect) => effect.is(changedLines));
    if (found !== undefined) return Decoration.set(found.value.map((at) => line.range(at)));
    return docChanged ? before.map(changes) : before;
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** Highlights the lines of `after` that are not in `before`, and scrolls the first into view. */
function highlightChangedLines(before: string, after: string): readonly StateEffect<unknown>[] {
  const known = new Set(before.split("\n"));
  const written = Array.from(after.matchAll(/^.+/gm)).flatMap((match) =>
    known.has(match[0]) ? [] : [match.index],
  );
  const scroll = written.slice(0, 1).map((at) => EditorView.scrollIntoView(at, { y: "center" }));
  return [changedLines.of(written), ...scroll];
}

/** CodeMirror extensions. Edits are written to the draft store, and draft changes are applied to the editor. */
const extensions: readonly Extension[] = [
  basicSetup,
  yaml(),
  autocompletion({ override: [completeScenario], icons: false }),
  hoverHelp,
  lintGutter(),
  lastChangeHighlight,
  baseTheme,
  syntaxHighlighting(highlightStyle),
  keymap.of([indentWithTab]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({
    tabindex: "0",
    "aria-label": "Scenario as YAML",
    "aria-describedby": "editor-keys",
  }),
  EditorView.updateListener.of(({ docChanged, state, transactions }) => {
    if (docChanged && !transactions.some((one) => one.annotation(Transaction.remote)))
      write(state.doc.toString());
  }),
];

/** Text and selection when the editor was last closed. The undo history is not saved. */
let savedState: Pick<EditorState, "doc" | "selection"> | undefined;

/**
 * Mounts an editor in `parent`. Returns it with a function that unmounts it.
 *
 * @param onCursor - Called with the cursor offset when it changes.
 * @param onList - Called when the user requests the list of problems.
 */
export function openEditor(
  parent: HTMLElement,
  onCursor: (offset: number) => void,
  onList: () => void,
): readonly [EditorView, close: () => void] {
  const draft = useDraft.getState();
  const listen = EditorView.updateListener.of(({ selectionSet, docChanged, state }) => {
    if (selectionSet || docChanged) onCursor(state.selection.main.head);
  });
  const list = Prec.high(keymap.of([{ key: "Mod-Shift-m", run: () => (onList(), true) }]));
  const doc = draft.text;
  const selection = savedState?.doc.toString() === doc ? savedState.selection : { anchor: 0 };
  const view = new EditorView({ parent, doc, selection, extensions: [list, ...extensions, listen] });
  onCursor(view.state.selection.main.head);
  show(view, draft);
  const stop = useDraft.subscribe((now) => show(view, now));
  const close = (): void => {
    stop();
    savedState = view.state;
    view.destroy();
  };
  return [view, close];
}

function show(view: EditorView, { text, errors, checked }: Draft): void {
  // CodeMirror counts a line ending as one character.
  const shown = text.replaceAll(/\r\n?/g, "\n");
  if (view.state.doc.toString() !== shown) replace(view, shown);
  if (checked === text) view.dispatch(setDiagnostics(view.state, toDiagnostics(view.state.doc, errors)));
}

/** Replaces only the changed range, to preserve the cursor and scroll position. */
function replace(view: EditorView, text: string): void {
  const before = view.state.doc.toString();
  const minLength = Math.min(before.length, text.length);
  let from = 0;
  while (from < minLength && before[from] === text[from]) from++;
  let tail = 0;
  while (tail < minLength - from && before[before.length - 1 - tail] === text[text.length - 1 - tail]) tail++;
  const changes = { from, to: before.length - tail, insert: text.slice(from, text.length - tail) };
  view.dispatch({
    changes,
    effects: highlightChangedLines(before, text),
    annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)],
  });
}
