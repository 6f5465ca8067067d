/**
 * Reads delimited text as in RFC 4180, with two exceptions: between tabs, quotes have no special meaning, and
 * consecutive spaces count as one separator.
 */
import { CsvError, parse, type Options } from "csv-parse/sync";

export const SEPARATORS = { comma: ",", semicolon: ";", tab: "\t", pipe: "|", space: " " } as const;

export type Separator = keyof typeof SEPARATORS;

export const SEPARATOR_NAMES = Object.keys(SEPARATORS) as Separator[];

interface RowError {
  /** The byte offset at which the row starts. */
  readonly offset: number;
  readonly problem: string;
}

const CLOSING_QUOTE_PROBLEM = "a quoted field must end at its closing quote";
const CSV_PROBLEMS: Readonly<Record<string, string>> = {
  CSV_QUOTE_NOT_CLOSED: "this quoted field has no closing quote",
  CSV_INVALID_CLOSING_QUOTE: CLOSING_QUOTE_PROBLEM,
  CSV_NON_TRIMABLE_CHAR_AFTER_CLOSING_QUOTE: CLOSING_QUOTE_PROBLEM,
  INVALID_OPENING_QUOTE: "a field that contains a quote must be quoted, with the inner quote doubled",
};

/** The maximum numbers of bytes and rows that `detectSeparators` examines. */
const HEAD_BYTES = 1024 * 1024;
const HEAD_ROWS = 200;

/** Thrown to stop the parser. */
class RejectedRow extends Error {}

/**
 * Passes each row to `onRow` without keeping it. Skips empty lines and lines with only `*`. Stops at a malformed row,
 * or when `onRow` returns a problem.
 */
export function readRows(
  text: Buffer,
  delimiter: string,
  onRow: (fields: readonly string[]) => string | undefined,
  options: Options = {},
): RowError | undefined {
  let offset = 0;
  try {
    parse(text, {
      ...options,
      delimiter,
      record_delimiter: ["\n", "\r\n"],
      quote: delimiter !== "\t",
      trim: true,
      relax_column_count: true,
      // The parser is slow on rows whose length differs from that of the first, so that must not be an empty line.
      skip_empty_lines: true,
      // Between spaces, only a quoted field can be empty. `cast` is slow, so it is used only if there may be one.
      ...(delimiter === " " && text.includes('""') && { cast: markQuotedEmpty }),
      on_record(record, { bytes }) {
        const fields = delimiter === " " ? withoutPadding(record) : record;
        const isBlank = fields.length <= 1 && ["", "*"].includes(fields[0] ?? "");
        const problem = isBlank ? undefined : onRow(fields);
        if (problem !== undefined) throw new RejectedRow(problem);
        offset = bytes;
        return null;
      },
    });
    return undefined;
  } catch (error) {
    // Move past the empty lines before the row.
    while (offset < text.length && /\s/.test(String.fromCodePoint(text[offset]!))) offset++;
    if (error instanceof RejectedRow) return { offset, problem: error.message };
    if (error instanceof CsvError) return { offset, problem: CSV_PROBLEMS[error.code] ?? error.message };
    throw error;
  }
}

function markQuotedEmpty(field: string, { quoting }: { readonly quoting: boolean }): string | null {
  return quoting && field === "" ? null : field;
}

/** Removes the empty fields between consecutive spaces, but not those that `markQuotedEmpty` marked. */
function withoutPadding(record: readonly (string | null)[]): string[] {
  return record.filter((field) => field !== "").map((field) => field ?? "");
}

/** Returns whether a row is a comment such as `# version 1`. Only rows before the first request can be comments. */
export function isComment(fields: readonly string[]): boolean {
  return /^#(?:\s|$)/.test(fields[0] ?? "");
}

/** Returns the separators that fit the first rows best: none if the text is not a table, several if it is ambiguous. */
export function detectSeparators(text: Buffer): Separator[] {
  const head = text.length > HEAD_BYTES ? text.subarray(0, text.lastIndexOf("\n", HEAD_BYTES) + 1) : text;
  const scores = SEPARATOR_NAMES.map((name) => scoreDelimiter(head, SEPARATORS[name]));
  const best = Math.max(1, ...scores);
  return SEPARATOR_NAMES.filter((_, index) => scores[index] === best);
}

/**
 * Returns 3 if the delimiter splits every row, 2 if it does so only when stray quotes are tolerated, 1 if it splits most
 * rows, and 0 otherwise.
 */
function scoreDelimiter(head: Buffer, delimiter: string): number {
  const sample = (options: Options): { splitFraction: number; isWellFormed: boolean } => {
    let [rows, split] = [0, 0];
    const onRow = (fields: readonly string[]): string | undefined => {
      if (rows === 0 && isComment(fields)) return undefined;
      if (fields.length > 1) split++;
      return ++rows === HEAD_ROWS ? "enough rows" : undefined;
    };
    const error = readRows(head, delimiter, onRow, options);
    return {
      splitFraction: split / Math.max(rows, 1),
      isWellFormed: error === undefined || rows === HEAD_ROWS,
    };
  };
  const strict = sample({});
  const { splitFraction } = strict.isWellFormed ? strict : sample({ relax_quotes: true });
  if (splitFraction === 1) return strict.isWellFormed ? 3 : 2;
  return splitFraction > 0.5 ? 1 : 0;
}
