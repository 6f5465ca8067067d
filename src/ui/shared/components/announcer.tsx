import type { ReactNode } from "react";
import { create } from "zustand";

const useAnnouncement = create<{ text: string }>(() => ({ text: "" }));

/** Says something to screen readers. Steps are announced, playing is not. */
export function announce(text: string): void {
  useAnnouncement.setState({ text });
}

/** Takes back what is no longer so, unless something else was said since. */
export function withdraw(text: string): void {
  if (useAnnouncement.getState().text === text) announce("");
}

export function Announcer(): ReactNode {
  const text = useAnnouncement((state) => state.text);
  return (
    <output className="visually-hidden announcer" aria-live="polite">
      {text}
    </output>
  );
}
