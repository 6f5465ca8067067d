import { isCourseFile } from "../../../scenario/migrate/v1-web-app.ts";

/** A local file. It stays in memory until the web app is closed and is never uploaded. */
export interface OpenedFile {
  readonly file: string;
  readonly text: string;
  readonly lesson: string | undefined;
}

export const ACCEPTED_FILES = ".yaml,.yml,.json,.jsonl,.ndjson,.md,.log,.edn,.txt,.csv,.hist,.bincode";

let opened: OpenedFile | undefined;
let count = 0;

export const openedFile = (): OpenedFile | undefined => opened;

/**
 * Opens one scenario, run, trace or recorded history, with a Markdown lesson if one is included. Returns false if
 * `files` is empty.
 */
export async function openFiles(files: readonly File[]): Promise<boolean> {
  const document = files.find((file) => /\.(ya?ml|json)$/i.test(file.name)) ?? files[0];
  if (document === undefined) return false;
  const histories = await import("./opened-history.ts");
  if (await histories.isHistory(document)) {
    const { name } = document;
    histories.openHistory({ name, content: document, ...(files.length > 1 ? { files } : {}) });
    return true;
  }
  const lesson = files.find((file) => /\.md$/i.test(file.name));
  const text = await document.text();
  if (isCourseFile(text)) {
    const { pack } = await import("../../run/link/pack.ts");
    location.hash = `#/course/${await pack(text)}`;
  } else openFile({ file: document.name, text, lesson: await lesson?.text() });
  return true;
}

/** Opens a scenario that was fixed in the editor, keeping the lesson that was opened with it. */
export function openCorrected(file: string, text: string): void {
  openFile({ file, text, lesson: opened?.file === file ? opened.lesson : undefined });
}

/** Opens a scenario or saved run from its text. */
export function openFile(file: OpenedFile): void {
  opened = file;
  // The app opens a file only when the URL changes, so put an increasing counter in the URL: `#/file?1`, `#/file?2`,
  // and so on. A reload resets the counter but keeps the URL, so skip a value that would leave the URL unchanged.
  if (location.hash === `#/file?${++count}`) count++;
  location.hash = `#/file?${count}`;
}

/** Opens the file chooser programmatically. */
export function chooseFiles(): void {
  const input = document.createElement("input");
  Object.assign(input, { type: "file", multiple: true, accept: ACCEPTED_FILES });
  input.addEventListener("change", () => void openFiles([...(input.files ?? [])]));
  input.click();
}
