import { useEffect, useState, type ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { narratePlayback } from "./narrate-playback.ts";

const MAX_LINES = 20;

/** Narrates the run during playback in a live region, so that screen readers announce each new line. */
export function Narration(): ReactNode {
  const [lines, setLines] = useState<readonly { readonly id: number; readonly text: string }[]>([]);
  // The lines describe one run, so another branch starts with an empty log.
  useEffect(() => useRun.subscribe((now, before) => now.data !== before.data && setLines([])), []);
  useEffect(
    () =>
      narratePlayback((text) =>
        setLines((before) => [...before.slice(1 - MAX_LINES), { id: (before.at(-1)?.id ?? 0) + 1, text }]),
      ),
    [],
  );
  return (
    <div className="visually-hidden" role="log" aria-label="Story of the run">
      {lines.map(({ id, text }) => (
        <p key={id}>{text}</p>
      ))}
    </div>
  );
}
