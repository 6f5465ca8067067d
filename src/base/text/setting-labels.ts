/** A setting as people read it: `{ at: 14s, change: orders }` for the JSON that it may be written in. */
export function settingWords(name: string, value: string): string {
  const plain =
    value.startsWith("{") || value.startsWith("[") ? value.replaceAll(/"([^",:{}[\]]*)"/gu, "$1") : value;
  return `${name}: ${plain.replaceAll(/([:,])(?=\S)/gu, "$1 ")}`;
}
