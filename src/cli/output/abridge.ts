import { formatThousands } from "./print.ts";

const MAX_EXAMPLES = 3;
const MAX_GROUPS = 20;

/**
 * Formats a list of diagnostics in a bounded number of lines: the first few for each reason, and a count of the rest.
 *
 * @param reasonOf - Reasons that differ only in numbers count as one. Default: the formatted line.
 */
export function abridge<T>(
  items: readonly T[],
  format: (item: T) => string,
  reasonOf: (item: T) => string = format,
): string[] {
  const groups = [...Map.groupBy(items, (item) => withoutNumbers(reasonOf(item))).values()];
  const lines = groups.slice(0, MAX_GROUPS).flatMap((group) => {
    if (group.length <= MAX_EXAMPLES + 1) return group.map((item) => format(item));
    const count = `${formatThousands(group.length - MAX_EXAMPLES)} more for the same reason (${formatThousands(group.length)} in total)`;
    return [...group.slice(0, MAX_EXAMPLES).map((item) => format(item)), `  … and ${count}`];
  });
  const omitted = groups.slice(MAX_GROUPS).flat().length;
  return omitted === 0 ? lines : [...lines, `… and ${formatThousands(omitted)} more for other reasons`];
}

/** Removes numbers and their units from a diagnostic. Digits in names, such as `s1` or `shard-2`, are kept. */
export function withoutNumbers(text: string): string {
  return text.replaceAll(/(?<![\w-])\d[\w.]*/g, "");
}

/**
 * Formats warnings as lines that start with `Warning:`. If many are similar, shows the first few and counts the rest.
 */
export function formatWarnings(warnings: readonly string[]): string[] {
  return abridge(warnings, (warning) => `Warning: ${warning}`);
}
