import { StateEffect, StateField, type Extension, type Text } from "@codemirror/state";
import { Decoration, EditorView, type DecorationSet } from "@codemirror/view";

/** Offsets of the lines written by an external change. */
const changedLines = StateEffect.define<readonly number[]>();
const line = Decoration.line({ class: "cm-moved" });

const marks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (before, { changes, docChanged, effects }) => {
    const found = effects.find((effect) => effect.is(changedLines));
    if (found !== undefined) return Decoration.set(found.value.map((at) => line.range(at)));
    return docChanged ? before.map(changes) : before;
  },
  provide: (field) => EditorView.decorations.from(field),
});

/**
 * Highlights the lines written by the last external change, such as a fault added in the topology view, a new
 * component, or an undo.
 */
export const lastChangeHighlight: Extension = [
  marks,
  EditorView.theme({
    ".cm-moved": {
      backgroundColor: "var(--accent-wash)",
      boxShadow: "inset 2.5px 0 var(--accent)",
    },
  }),
];

/**
 * Highlights the lines of `after` between `from` and `to` that are not in `before`, and scrolls the first into view.
 */
export function highlightChangedLines(
  before: string,
  after: Text,
  from: number,
  to: number,
): readonly StateEffect<unknown>[] {
  const known = new Map<string, number>();
  for (const text of before.split("\n")) known.set(text, (known.get(text) ?? 0) + 1);
  const written: number[] = [];
  for (const text of after.iterLines()) known.set(text, (known.get(text) ?? 0) - 1);
  for (let number = after.lineAt(from).number; number <= after.lineAt(to).number; number++) {
    const { text, from: at } = after.line(number);
    if ((known.get(text) ?? 0) < 0) written.push(at);
  }
  const [first] = written;
  return [
    changedLines.of(written),
    ...(first === undefined ? [] : [EditorView.scrollIntoView(first, { y: "center" })]),
  ];
}
