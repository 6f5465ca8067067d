import { create, type StoreApi, type UseBoundStore } from "zustand";
import { isRecord } from "../../../base/index.ts";
import { notify } from "../notice/notice-store.ts";

/**
 * Creates a store that persists in `localStorage` and syncs across tabs. While that is full, the state is kept in
 * `sessionStorage`, which has its own quota and survives a reload. Without storage, it lasts until the page unloads.
 *
 * @param migrate - Converts data that an older version stored.
 */
export function createPersistedStore<T extends object>(
  key: string,
  initial: T,
  migrate: (stored: unknown) => unknown = (stored) => stored,
): UseBoundStore<StoreApi<T>> {
  const stored = (
    text = readStorage("sessionStorage", key) ?? readStorage("localStorage", key),
  ): Partial<T> => {
    try {
      const parsed = migrate(JSON.parse(text ?? "{}"));
      return isRecord(parsed) ? (parsed as Partial<T>) : {};
    } catch {
      return {};
    }
  };
  const store = create<T>(() => ({ ...initial, ...stored() }));
  store.subscribe((state) => {
    try {
      localStorage.setItem(key, JSON.stringify(state));
      sessionStorage.removeItem(key);
    } catch (error) {
      // The state stays in memory. Storage that is blocked, as in a sandboxed frame, is expected and not reported.
      if (!(error instanceof DOMException) || error.name !== "QuotaExceededError") return;
      const isKept = writeStorage("sessionStorage", key, JSON.stringify(state));
      notifyStorageProblem(
        `Browser storage is full, so your latest changes last only until you ${isKept ? "" : "reload or "}close this tab. Download them, or delete what you no longer need.`,
      );
    }
  });
  if ("addEventListener" in globalThis)
    addEventListener("storage", (event) => {
      if (event.key !== key) return;
      // Merging keeps the keys that the other tab has deleted, so it is done only for changes that this tab could not store.
      if (readStorage("sessionStorage", key) === null) store.setState({ ...initial, ...stored() }, true);
      else
        store.setState(
          merge(
            store.getState(),
            { ...initial, ...stored(event.oldValue) },
            { ...initial, ...stored(event.newValue) },
          ) as Partial<T>,
        );
    });
  return store;
}

/** Combines two changes of `base`. Lists keep the additions of both; in any other conflict, `own` wins. */
function merge(own: unknown, base: unknown, other: unknown): unknown {
  if (JSON.stringify(own) === JSON.stringify(base)) return other;
  if (Array.isArray(own) && Array.isArray(other)) {
    const known = new Set([own, base].flat().map((item) => JSON.stringify(item)));
    return own.concat(other.filter((item) => !known.has(JSON.stringify(item))));
  }
  if (!isRecord(own) || !isRecord(other)) return own;
  const keys = Object.keys({ ...own, ...other });
  return Object.fromEntries(
    keys.map((key) => [key, merge(own[key], isRecord(base) ? base[key] : undefined, other[key])]),
  );
}

export function notifyStorageProblem(text: string): void {
  const action = { label: "Open My work", run: () => location.assign("#/work") };
  notify({ subject: "storage", text, action });
}

/** Returns null if the key is missing or storage is unavailable, as it may be in a local file or a sandboxed frame. */
export function readStorage(storage: "localStorage" | "sessionStorage", key: string): string | null {
  try {
    return globalThis[storage].getItem(key);
  } catch {
    return null;
  }
}

/** Returns false if storage is full or unavailable. */
export function writeStorage(storage: "localStorage" | "sessionStorage", key: string, text: string): boolean {
  try {
    globalThis[storage].setItem(key, text);
    return true;
  } catch {
    return false;
  }
}
