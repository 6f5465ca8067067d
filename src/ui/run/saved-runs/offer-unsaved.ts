import { readStorage, writeStorage } from "../../shared/browser/persisted-store.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { historyEntryState, goTo } from "../../shared/navigation/url.ts";
import { storedRunHash } from "../../shared/navigation/route.ts";
import { listStoredRuns } from "./stored-runs.ts";

/** Maximum age of an autosave that is offered. Older ones appear only in My work. */
const RECENT_MS = 7 * 24 * 3_600_000;
const OFFERED_KEY = "lightcone-offered";

/** Offers to restore the latest autosave, once and until the user navigates. After that, it is available from My work. */
export async function offerUnsaved(hasLeft: () => boolean): Promise<void> {
  const stored = await listStoredRuns();
  const last = stored.ok ? stored.value.find((run) => run.name === undefined) : undefined;
  if (last === undefined || last.id === historyEntryState().unsaved || Date.now() - last.savedMs > RECENT_MS)
    return;
  const offerId = `${last.id} ${last.savedMs}`;
  if (hasLeft() || readStorage("localStorage", OFFERED_KEY) === offerId) return;
  writeStorage("localStorage", OFFERED_KEY, offerId);
  notify({
    subject: "unsaved",
    text: `You were at ${formatSeconds(last.timeUs)} s of “${last.title}”${last.branches > 1 ? `, with ${last.branches} branches` : ""}.`,
    action: { label: "Continue", run: () => goTo(storedRunHash(last.id)) },
  });
  addEventListener("hashchange", () => dismiss("unsaved"), { once: true });
}
