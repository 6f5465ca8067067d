/** Saves a blob as a local file without any network request. */
export function saveFile(name: string, content: Blob): void {
  const url = URL.createObjectURL(content);
  Object.assign(document.createElement("a"), { href: url, download: name }).click();
  // Revoke the URL later, because the browser reads it asynchronously after the click.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
