/** Variants of a label, from longest to shortest. */
export type LabelVariants = readonly string[];

/** Joins the longest variant of each label, for screen readers. */
export function formatForScreenReader(all: readonly LabelVariants[]): string {
  return all.flatMap(([longest]) => longest ?? []).join(", ");
}

const GAP_CHARS = 2;

/**
 * Packs labels, in order, into a limited number of fixed-width lines. Uses the longest variant that fits the line
 * width, and skips labels that do not fit.
 */
export function packLabels(
  all: readonly LabelVariants[],
  maxChars: number,
  maxLines: number,
): readonly string[][] {
  const lines: { readonly labels: string[]; left: number }[] = [];
  for (const variants of all) {
    const text = variants.find(({ length }) => length <= maxChars);
    if (text === undefined) continue;
    let line = lines.find(({ left }) => left >= text.length + GAP_CHARS);
    if (line === undefined) {
      if (lines.length >= maxLines) continue;
      lines.push((line = { labels: [], left: maxChars + GAP_CHARS }));
    }
    line.labels.push(text);
    line.left -= text.length + GAP_CHARS;
  }
  return lines.map(({ labels }) => labels);
}
