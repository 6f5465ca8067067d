import { create, type StoreApi, type UseBoundStore } from "zustand";
import { isRecord } from "../../../base/index.ts";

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
    } catch {
      // Storage is unavailable, so the state stays in memory only.
    }
  });
  if ("addEventListener" in globalThis)
    addEventListener("storage", (event) => {
      if (event.key === key) store.setState(stored());
    });
  return store;
}
