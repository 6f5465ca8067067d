/** Formats a setting for display. A JSON value is shown without quotes, such as `{at: 14s, change: orders}`. */
export function formatSettingLabel(name: string, value: string): string {
  const plain =
    value.startsWith("{") || value.startsWith("[") ? value.replaceAll(/"([^",:{}[\]]*)"/gu, "$1") : value;
  return `${name}: ${plain.replaceAll(/([:,])(?=\S)/gu, "$1 ")}`;
}
