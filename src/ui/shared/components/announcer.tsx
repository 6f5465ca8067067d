import type { ReactNode } from "react";
import { create } from "zustand";

const useAnnouncement = create<{ text: string }>(() => ({ text: "" }));

/** Announces text to screen readers. Used for stepping, but not during playback. */
export function announce(text: string): void {
  useAnnouncement.setState({ text });
}

/** Clears an outdated announcement, unless a newer one has replaced it. */
export function clearAnnouncement(text: string): void {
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
