import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  applyToText,
  charactersOf,
  deletionAt,
  EMPTY_TEXT,
  insertionAt,
  mergeTexts,
  textOf,
  type FugueText,
} from "../../../src/protocols/crdt/fugue.ts";

/** An editor of a replicated text. Each of its insertions gets a unique ID. */
class Writer {
  text: FugueText;
  readonly #name: string;
  #count = 0;

  constructor(name: string, text: FugueText = EMPTY_TEXT) {
    this.#name = name;
    this.text = text;
  }

  insert(position: number, written: string): this {
    this.text = applyToText(
      this.text,
      insertionAt(this.text, position, written, `${this.#name}.${++this.#count}`),
    );
    return this;
  }

  delete(position: number, count: number): string {
    const effect = deletionAt(this.text, position, count);
    const deleted = charactersOf(this.text, effect.ids);
    this.text = applyToText(this.text, effect);
    return deleted;
  }

  /**
   * Types a word one letter at a time. Each letter goes after the previous one, or before it if `isBackward` is set.
   */
  type(position: number, word: string, isBackward: boolean): this {
    Array.from(word).forEach((letter, index) =>
      isBackward ? this.insert(position, letter) : this.insert(position + index, letter),
    );
    return this;
  }
}

const edits = fc.array(
  fc.oneof(
    fc.tuple(fc.nat(20), fc.string({ unit: "grapheme-ascii", maxLength: 4 })),
    fc.tuple(fc.nat(20), fc.nat(4)),
  ),
  { maxLength: 40 },
);

describe("Fugue", () => {
  it("behaves like a plain string with a single writer", async () => {
    await fc.assert(
      fc.property(edits, (made) => {
        const writer = new Writer("a");
        let naive = "";
        for (const [position, what] of made) {
          if (typeof what === "string") {
            writer.insert(position, what);
            naive = naive.slice(0, position) + what + naive.slice(position);
          } else {
            expect(writer.delete(position, what)).toBe(naive.slice(position, position + what));
            naive = naive.slice(0, position) + naive.slice(position + what);
          }
          expect(textOf(writer.text)).toBe(naive);
        }
      }),
    );
  });

  it("does not interleave concurrent forward or backward typing at the same position (§2)", async () => {
    const words = fc.array(fc.tuple(fc.integer({ min: 1, max: 6 }), fc.boolean()), {
      minLength: 2,
      maxLength: 4,
    });
    await fc.assert(
      fc.property(edits, fc.nat(20), words, (made, at, typed) => {
        const start = new Writer("start");
        for (const [position, what] of made) {
          if (typeof what === "string") start.insert(position, what.toUpperCase());
          else start.delete(position, what);
        }
        const position = Math.min(at, textOf(start.text).length);
        const writers = typed.map(([length, isBackward], index) =>
          new Writer(`w${index}`, start.text).type(position, "αβγδ"[index]!.repeat(length), isBackward),
        );
        const merged = textOf(writers.map(({ text }) => text).reduce(mergeTexts));
        for (const [index, [length]] of typed.entries())
          expect(merged).toContain("αβγδ"[index]!.repeat(length));
        expect(merged.replace(/[αβγδ]/g, "")).toBe(textOf(start.text));
      }),
    );
  });

  it("orders concurrent insertions at the same position numerically by replica ID", () => {
    const words = [2, 9, 10, 11, 100].map((node) => new Writer(String(node)).insert(0, `${node} `).text);
    expect(textOf(words.toReversed().reduce(mergeTexts))).toBe("2 9 10 11 100 ");
  });

  it("preserves text inserted into a concurrently deleted range", () => {
    const start = new Writer("s").insert(0, "one three");
    const editor = new Writer("e", start.text);
    expect(editor.delete(0, 9)).toBe("one three");
    const writer = new Writer("w", start.text).insert(4, "two ");
    expect(textOf(mergeTexts(editor.text, writer.text))).toBe("two ");
  });

  it("treats a code point outside the Basic Multilingual Plane as one character", () => {
    const writer = new Writer("a").insert(0, "a😀b");
    expect(writer.delete(1, 1)).toBe("😀");
    expect(textOf(writer.text)).toBe("ab");
  });

  it("traverses a tree 20,000 nodes deep without overflowing the stack", () => {
    const word = "x".repeat(20_000);
    const one = new Writer("a").insert(0, word).insert(0, "a");
    const other = new Writer("b").insert(0, word);
    expect(textOf(mergeTexts(one.text, other.text))).toHaveLength(40_001);
  });
});
