/**
 * Formats a CSV record (RFC 4180) without a line terminator. Quotes only the fields that contain a comma, quote or line
 * break.
 */
export function csvLine(fields: readonly string[]): string {
  return fields.map(csvField).join(",");
}

function csvField(text: string): string {
  return /[",\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
