import type { ReactNode } from "react";
import { KEY_EVENT_KINDS, type KeyEventKind } from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { setPace } from "../../run/state/player.ts";
import { setView, useView } from "../../run/state/view-store.ts";

const TITLES: Readonly<Record<KeyEventKind, string>> = {
  leader: "a node becomes leader",
  role: "another role changes",
  annotation: "a protocol takes a notable step",
  fault: "a fault begins or ends",
  violation: "an invariant is violated",
  commit: "an entry is committed",
  operation: "an operation is completed",
};

/**
 * Options that select the kinds of key events at which stepping stops, and whether playback stops or slows down at key
 * events.
 */
export function KeyEventOptions(): ReactNode {
  return (
    <>
      <Kinds />
      <PlaybackBehavior />
    </>
  );
}

function Kinds(): ReactNode {
  const chosen = useView((state) => state.keyEventKinds);
  const toggle = (kind: KeyEventKind, isOn: boolean): void =>
    setView({ keyEventKinds: KEY_EVENT_KINDS.filter((one) => (one === kind ? isOn : chosen.includes(one))) });
  return (
    <fieldset>
      <legend>A key event occurs when</legend>
      {KEY_EVENT_KINDS.map((kind) => (
        <label key={kind}>
          <input
            type="checkbox"
            checked={chosen.includes(kind)}
            onChange={(event) => toggle(kind, event.currentTarget.checked)}
          />
          {TITLES[kind]}
        </label>
      ))}
    </fieldset>
  );
}

function PlaybackBehavior(): ReactNode {
  const stops = useView((state) => state.stopsAtKeyEvents);
  const isAuto = usePlayhead((state) => state.pace === "auto");
  return (
    <fieldset>
      <legend>While playing</legend>
      <label>
        <input
          type="checkbox"
          checked={stops}
          onChange={(event) => setView({ stopsAtKeyEvents: event.currentTarget.checked })}
        />
        stop at each of them
      </label>
      <label>
        <input
          type="checkbox"
          checked={isAuto}
          onChange={(event) => setPace(event.currentTarget.checked ? "auto" : "fixed")}
        />
        slow down at role changes and failures
      </label>
    </fieldset>
  );
}
