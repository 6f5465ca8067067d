import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import type { OpenedFile } from "./import-files.ts";
import { openFile } from "./opened-file.ts";

const SUBJECT = "watch";

/** Opens the file that `lightcone serve FILE` watches, and opens it again whenever its content changes. */
export function watchFile(): void {
  const events = new EventSource("./watch");
  let current: string | undefined;
  events.addEventListener("message", ({ data }: MessageEvent<string>) => {
    const message = JSON.parse(data) as OpenedFile | { readonly error: string };
    if ("error" in message) return notify({ subject: SUBJECT, text: message.error });
    dismiss(SUBJECT);
    // A reconnection resends the file, which must not reset the run.
    if (data !== current) openFile(message);
    current = data;
  });
  events.addEventListener("error", () =>
    notify({
      subject: SUBJECT,
      text: "Not connected to lightcone serve. Changes to the file are not shown.",
    }),
  );
}
