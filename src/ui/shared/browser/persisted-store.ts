import { create, type StoreApi, type UseBoundStore } from "zustand";
import { isRecord } from "../../../base/index.ts";
import { notify, type Notice } from "../notice/notice-store.ts";

const STORAGE_FULL: Notice = {
  subject: "storage",
  text: "Browser storage is full, so your latest changes last only until you reload or close this tab. Download them, or delete what you no longer need.",
  action: { label: "Open My work", run: () => location.assign("#/work") },
};

/**
 * Creates a store that persists in `localStorage` and syncs across tabs. If storage is unavailable, the state lasts
 * until the page unloads.
 *
 * @param migrate - Converts data that an older version stored.
 */
export function createPersistedStore<T extends object>(
  key: string,
  initial: T,
  migrate: (stored: unknown) => unknown = (stored) => stored,
): UseBoundStore<StoreApi<T>> {
  const stored = (): Partial<T> => {
    try {
      const parsed = migrate(JSON.parse(localStorage.getItem(key) ?? "{}"));
      return isRecord(parsed) ? (parsed as Partial<T>) : {};
    } catch {
      return {};
    }
  };
  const store = create<T>(() => ({ ...initial, ...stored() }));
  store.subscribe((state) => {
    try {
      localStorage.setItem(key, JSON.stringify(state));
    } catch (error) {
      // The state stays in memory. Storage that is blocked, as in a sandboxed frame, is expected and not reported.
      if (error instanceof DOMException && error.name === "QuotaExceededError") notify(STORAGE_FULL);
    }
  });
  if ("addEventListener" in globalThis)
    addEventListener("storage", (event) => {
      // Merging would keep the keys that the other tab has deleted.
      if (event.key === key) store.setState({ ...initial, ...stored() }, true);
    });
  return store;
}
