import { create, type StoreApi, type UseBoundStore } from "zustand";

/** A store whose state stays in this browser, the same in all its tabs. Without storage it lasts until the page is left. */
export function createKept<T extends object>(key: string, initial: T): UseBoundStore<StoreApi<T>> {
  const stored = (): Partial<T> => {
    try {
      const kept: unknown = JSON.parse(localStorage.getItem(key) ?? "{}");
      return typeof kept === "object" && kept !== null && !Array.isArray(kept) ? kept : {};
    } catch {
      return {};
    }
  };
  const store = create<T>(() => ({ ...initial, ...stored() }));
  store.subscribe((state) => {
    try {
      localStorage.setItem(key, JSON.stringify(state));
    } catch {
      // See above.
    }
  });
  if ("addEventListener" in globalThis)
    addEventListener("storage", (event) => {
      if (event.key === key) store.setState(stored());
    });
  return store;
}
