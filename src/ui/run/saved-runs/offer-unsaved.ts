import { secondsText } from "../../shared/format/time.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { entryNote, goTo } from "../../shared/navigation/address.ts";
import { keptHash } from "../../shared/navigation/route.ts";
import { listKept } from "./library.ts";

/** Maximum age of an autosave that is offered. Older ones appear only in the gallery. */
const RECENT_MS = 7 * 24 * 3_600_000;

/** Offers once to restore the latest autosave. After that, it is available from the gallery. */
export async function offerUnsaved(): Promise<void> {
  const kept = await listKept();
  const last = kept.ok ? kept.value.find((run) => run.name === undefined) : undefined;
  if (last === undefined || last.id === entryNote().unsaved || Date.now() - last.savedMs > RECENT_MS) return;
  if (wasOffered(`${last.id} ${last.savedMs}`)) return;
  notify({
    subject: "unsaved",
    text: `You were at ${secondsText(last.timeUs)} s of “${last.title}”${last.branches > 1 ? `, with ${last.branches} branches` : ""}.`,
    action: { word: "Continue", run: () => goTo(keptHash(last.id)) },
  });
}

const KEY = "lightcone-offered";

function wasOffered(what: string): boolean {
  try {
    const isOffered = localStorage.getItem(KEY) === what;
    localStorage.setItem(KEY, what);
    return isOffered;
  } catch {
    return false;
  }
}
