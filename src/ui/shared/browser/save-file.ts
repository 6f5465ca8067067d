/** Saves a blob as a local file without any network request. */
export function saveFile(name: string, content: Blob): void {
  const url = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href: url, download: name }).click();
  // Revoke the URL later, because the browser reads it asynchronously after the click.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  csv: "text/csv",
  json: "application/json",
  yaml: "application/yaml",
  yml: "application/yaml",
};

/** Saves text as a local file, with the media type for the extension of `name`. */
export function saveText(name: string, text: string): void {
  const type = Object.entries(MEDIA_TYPES).find(([extension]) => name.endsWith(`.${extension}`))?.[1];
  saveFile(name, new Blob([text], { type: type ?? "text/plain" }));
}
