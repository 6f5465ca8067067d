import { create, type StoreApi } from "zustand";

/** An app-wide message with an optional action. It stays until the user acts on it or dismisses it. */
export interface Notice {
  /** A new notice replaces any existing one with the same subject. */
  readonly subject: string;
  readonly text: string;
  readonly action?: { readonly label: string; readonly run: () => void };
}

export const useNotices = create<{ readonly notices: readonly Notice[] }>(() => ({ notices: [] }));

export function notify(notice: Notice): void {
  useNotices.setState(({ notices }) => ({ notices: [...without(notices, notice.subject), notice] }));
}

/** Changes a store and offers to undo that. The next change withdraws the offer, so it cannot overwrite newer input. */
export function setWithUndo<T>(store: StoreApi<T>, change: Partial<T>, text: string): void {
  const before = store.getState();
  store.setState(change);
  notify({ subject: text, text, action: { label: "Undo", run: () => store.setState(before, true) } });
  const unsubscribe = store.subscribe(() => {
    unsubscribe();
    dismiss(text);
  });
}

export function dismiss(subject: string): void {
  useNotices.setState(({ notices }) => ({ notices: without(notices, subject) }));
}

function without(notices: readonly Notice[], subject: string): readonly Notice[] {
  return notices.filter((notice) => notice.subject !== subject);
}
