import { pack } from "../../../session/index.ts";
import { readFile } from "../../run/link/run-file.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { isHidden } from "../../run/state/view-store.ts";
import { usePendingImport } from "./opened-file.ts";
import { openHistory } from "./opened-history.ts";
import { openTraces } from "./opened-traces.ts";
import { ACCEPTED_FORMATS, recognizeBlob } from "./recognize-file.ts";

/** A local file. It stays in the browser until the tab is closed and is never uploaded. */
export interface OpenedFile {
  readonly file: string;
  readonly text: string;
  readonly lesson: string | undefined;
  /** Whether the text comes from the editor, which then stays open. */
  readonly isCorrected?: boolean;
}

/**
 * Opens the page for traces, a history, a course or students' answers. For a scenario or a run, returns the file to open, with
 * its Markdown lesson if `files` has one. An incident's records go to the import dialog of the open scenario.
 * Any other file is rejected with a notice, and the user stays on the page.
 */
export async function importFiles(files: readonly File[]): Promise<OpenedFile | undefined> {
  const kinds = await Promise.all(files.map(recognizeBlob));
  if (kinds.some((kind) => kind.ok && kind.value === "traces")) {
    dismiss("file");
    return void openTraces(files);
  }
  const usable = files.filter((_, index) => kinds[index]!.ok);
  const document = usable.find((file) => /\.(ya?ml|json)$/i.test(file.name)) ?? usable[0] ?? files[0]!;
  const { name } = document;
  const kind = kinds[files.indexOf(document)]!;
  if (!kind.ok) return reject(`“${name}” ${kind.error}`);
  dismiss("file");
  // The home page has a run too, but the user did not choose it.
  const hasRun = runNow().info !== undefined && !isHidden("changes") && !/^#?\/?$/.test(location.hash);
  if (kind.value === "timeline" || kind.value === "samples") {
    if (hasRun) usePendingImport.setState({ pending: { file: document, kind: kind.value } });
    else
      notify({
        subject: "file",
        text: `“${name}” is imported into a scenario. Open one that you can edit, and then the file again, or`,
        action: { label: "describe your outage", run: () => goTo("#/outages/new") },
      });
  } else if (kind.value === "history" && hasRun && files.length === 1 && (await hasNemesis(document)))
    usePendingImport.setState({ pending: { file: document, kind: kind.value } });
  else if (kind.value === "history")
    openHistory({ name, content: document, ...(files.length > 1 ? { files } : {}) });
  else if (kind.value === "course") goTo(`#/course/${await pack(await document.text())}`);
  else if (kind.value === "answers") {
    const texts = await Promise.all(files.map((file) => file.text()));
    goTo(`#/class/${encodeURIComponent(texts.join("\n,\n"))}`);
  } else {
    const text = await document.text();
    // An invalid scenario opens in the editor, but a damaged run or trace cannot be fixed there.
    const run = readFile(text, name);
    if (run?.ok === false) return reject(`“${name}” cannot be opened: ${run.error[0]!.problem}`);
    if (usable.length > 1) notify({ subject: "file", text: `Only one scenario opens at a time: “${name}”.` });
    return { file: name, text, lesson: await files.find((file) => /\.md$/i.test(file.name))?.text() };
  }
  return undefined;
}

/** A test injects its first fault within seconds, so the start of a history is enough. */
async function hasNemesis(history: File): Promise<boolean> {
  return /process"?:?\s*[":]+nemesis/.test(await history.slice(0, 1 << 24).text());
}

function reject(problem: string): undefined {
  notify({ subject: "file", text: `${problem}. You can open ${ACCEPTED_FORMATS}.` });
  addEventListener("hashchange", () => dismiss("file"), { once: true });
}
