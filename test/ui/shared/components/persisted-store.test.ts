import { expect, test, vi } from "vitest";
import { createPersistedStore } from "../../../../src/ui/shared/browser/persisted-store.ts";

function storageOf(start: Readonly<Record<string, string>>): Map<string, string> {
  const kept = new Map(Object.entries(start));
  vi.stubGlobal("localStorage", {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem: (key: string, value: string) => void kept.set(key, value),
  });
  return kept;
}

test("loads the stored state and persists updates", () => {
  const kept = storageOf({ a: '{"count":2}', damaged: "{", list: "[1]" });
  const store = createPersistedStore("a", { count: 0, word: "x" });
  expect(store.getState()).toEqual({ count: 2, word: "x" });
  store.setState({ count: 3 });
  expect(kept.get("a")).toBe('{"count":3,"word":"x"}');
  for (const key of ["damaged", "list"])
    expect(createPersistedStore(key, { count: 0 }).getState()).toEqual({ count: 0 });
});

test("applies updates from another tab immediately", () => {
  const kept = storageOf({});
  let listener: ((event: { key: string }) => void) | undefined;
  vi.stubGlobal("addEventListener", (_: string, call: typeof listener) => (listener = call));
  const store = createPersistedStore("a", { count: 0 });
  kept.set("a", '{"count":5}');
  listener?.({ key: "b" });
  expect(store.getState().count).toBe(0);
  listener?.({ key: "a" });
  expect(store.getState().count).toBe(5);
  const drafts = createPersistedStore<Record<string, string>>("drafts", {});
  drafts.setState({ file: "draft" });
  kept.set("drafts", "{}");
  listener?.({ key: "drafts" });
  expect(drafts.getState()).toEqual({});
});

test("merges another tab's update with the changes that did not fit in full storage", () => {
  const kept = storageOf({});
  vi.stubGlobal("sessionStorage", { getItem: () => '{"own":1,"list":[1,2]}', removeItem: () => {} });
  let listener: ((event: object) => void) | undefined;
  vi.stubGlobal("addEventListener", (_: string, call: typeof listener) => (listener = call));
  createPersistedStore("a", {});
  listener?.({ key: "a", oldValue: '{"list":[1]}', newValue: '{"other":1,"list":[1,3]}' });
  vi.unstubAllGlobals();
  expect(kept.get("a")).toBe('{"own":1,"list":[1,2,3],"other":1}');
});

test("works in memory without localStorage", () => {
  vi.stubGlobal("localStorage", undefined);
  const store = createPersistedStore("a", { count: 0 });
  store.setState({ count: 1 });
  expect(store.getState().count).toBe(1);
});
