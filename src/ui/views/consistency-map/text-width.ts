import { useLayoutEffect, useState, type RefObject } from "react";
import { countLeading } from "../../../base/index.ts";

/**
 * Truncates text after a word or comma and appends an ellipsis. Never cuts within a word, because a partial number
 * would read as a different number. The chart's description has the full text.
 */
export function clip(text: string, maxWidth: number, widthOf: (words: string) => number): string {
  if (widthOf(text) <= maxWidth) return text;
  const ends = Array.from(text.matchAll(/ |,(?! )/g), ({ index, 0: end }) => index + end.trim().length);
  const cut = (count: number): string => (count === 0 ? "…" : `${text.slice(0, ends[count - 1])} …`);
  return cut(countLeading(ends.length, (index) => widthOf(cut(index + 1)) <= maxWidth));
}

/** Truncates text at any character and appends an ellipsis. Keeps at least one character. */
export function clipEnd(text: string, maxWidth: number, widthOf: (words: string) => number): string {
  if (widthOf(text) <= maxWidth) return text;
  const cut = (length: number): string => `${text.slice(0, length)}…`;
  const fitting = countLeading(text.length - 1, (index) => widthOf(cut(index + 1)) <= maxWidth);
  return cut(Math.max(fitting, Math.min(1, text.length - 1)));
}

interface TextWidth {
  /** Font size of the element, in pixels. */
  readonly size: number;
  readonly widthOf: (text: string) => number;
}

const FALLBACK_TEXT_WIDTH: TextWidth = { size: 14, widthOf: (text) => text.length * 7.5 };

/**
 * Returns a function that measures bold text in an element's font. Updates on layout, after fonts load, and when the
 * window size or display mode changes, since those can change the font size.
 */
export function useTextWidth(ref: RefObject<HTMLElement | null>): TextWidth {
  const [text, setText] = useState(FALLBACK_TEXT_WIDTH);
  useLayoutEffect(() => {
    const measure = (): void => {
      if (ref.current !== null) setText(widthIn(ref.current));
    };
    measure();
    void document.fonts.ready.then(measure);
    const observer = new MutationObserver(measure);
    observer.observe(document.documentElement, { attributeFilter: ["data-mode"] });
    addEventListener("resize", measure);
    return () => {
      observer.disconnect();
      removeEventListener("resize", measure);
    };
  }, [ref]);
  return text;
}

function widthIn(element: HTMLElement): TextWidth {
  const { fontSize, fontFamily } = getComputedStyle(element);
  const context = document.createElement("canvas").getContext("2d");
  if (context === null) return FALLBACK_TEXT_WIDTH;
  context.font = `600 ${fontSize} ${fontFamily}`;
  // The UI uses tabular digits but a canvas measures proportional ones, so measure every digit as 0.
  const widthOf = (text: string): number => context.measureText(text.replace(/\d/g, "0")).width;
  return { size: parseFloat(fontSize), widthOf };
}
