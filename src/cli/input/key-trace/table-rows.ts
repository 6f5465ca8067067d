/**
 * Reads delimited text as in RFC 4180, with two exceptions: between tabs, quotes have no special meaning, and
 * consecutive spaces count as one separator.
 */
import { CsvError, parse, type Options } from "csv-parse/sync";

export const SEPARATORS = [
  { delimiter: ",", name: "commas" },
  { delimiter: ";", name: "semicolons" },
  { delimiter: "\t", name: "tabs" },
  { delimiter: " ", name: "spaces" },
];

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

/** The number of bytes that `detectSeparator` examines. */
const HEAD_BYTES = 1024 * 1024;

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

/** Detects the separator that splits each of the first rows into the same number of columns, at least two. */
export function detectSeparator(text: Buffer, maxRows: number): (typeof SEPARATORS)[number] | undefined {
  const head = text.length > HEAD_BYTES ? text.subarray(0, text.lastIndexOf("\n", HEAD_BYTES) + 1) : text;
  return SEPARATORS.find(({ delimiter }) => {
    const counts: number[] = [];
    const onRow = (fields: readonly string[]): string | undefined =>
      counts.push(fields.length) === maxRows ? "enough rows" : undefined;
    // A stray quote does not make the file less of a table.
    const error = readRows(head, delimiter, onRow, { relax_quotes: true });
    return (
      (error === undefined || counts.length === maxRows) && new Set(counts).size === 1 && counts[0] !== 1
    );
  });
}
