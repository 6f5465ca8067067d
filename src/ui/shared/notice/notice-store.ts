import { create } from "zustand";

/** A message about the whole page, with an action where there is one. It stays until it is acted on or closed. */
export interface Notice {
  /** A newer notice on a subject replaces the older one. */
  readonly subject: string;
  readonly text: string;
  readonly action?: { readonly word: string; readonly run: () => void };
}

export const useNotices = create<{ readonly notices: readonly Notice[] }>(() => ({ notices: [] }));

export function notify(notice: Notice): void {
  useNotices.setState(({ notices }) => ({ notices: [...without(notices, notice.subject), notice] }));
}

export function dismiss(subject: string): void {
  useNotices.setState(({ notices }) => ({ notices: without(notices, subject) }));
}

function without(notices: readonly Notice[], subject: string): readonly Notice[] {
  return notices.filter((notice) => notice.subject !== subject);
}
