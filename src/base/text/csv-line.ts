/** Fields as one line of CSV (RFC 4180) without its end: quoted only where a comma, a quote or a line end is inside. */
export function csvLine(fields: readonly string[]): string {
  return fields.map(csvField).join(",");
}

function csvField(text: string): string {
  return /[",\n\r]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
