import {
  CircleChevronLeftIcon,
  CircleChevronRightIcon,
  RewindIcon,
  SkipBackIcon,
  SkipForwardIcon,
} from "lucide-react";
import type { ReactNode } from "react";
import { KEY_EVENT_KINDS, type KeyEventKind } from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { setPace, setSpeed, toEnd, toStart } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { formatSpeed, roundSpeed } from "../../shared/format/speed.ts";
import { sliderToSpeed, speedToSlider } from "../../shared/format/speed-slider.ts";
import { formatClock, formatInteger } from "../../shared/format/time.ts";
import { handlePageKeys } from "./keys.ts";
import { toggleReversePlayback } from "./play-actions.ts";
import { stepKeyEventAndAnnounce } from "./step-actions.ts";
import { setView, useView } from "../../run/state/view-store.ts";
import { Button, Checkbox, TextButton } from "../../shared/components/controls.tsx";

const TITLES: Readonly<Record<KeyEventKind, string>> = {
  leader: "a node becomes leader",
  role: "another role changes",
  annotation: "a protocol takes a notable step",
  decision: "a controller or coordinator decides",
  fault: "a fault begins or ends",
  violation: "an invariant is violated",
  commit: "an entry is committed",
  operation: "an operation is completed",
};

const MOVES = [
  ["To the start", SkipBackIcon, toStart],
  ["To the previous key event", CircleChevronLeftIcon, () => stepKeyEventAndAnnounce(-1)],
  ["Play backwards", RewindIcon, toggleReversePlayback],
  ["To the next key event", CircleChevronRightIcon, () => stepKeyEventAndAnnounce(1)],
  ["To the end of what is computed", SkipForwardIcon, toEnd],
] as const;

/** The playback controls that do not fit in the bar: speed, jumps, and the choice of key events. */
export function PlaybackOptions(): ReactNode {
  return (
    <>
      <SpeedSlider />
      <div className="playback-moves">
        {MOVES.map(([label, Icon, move]) => (
          <Button
            key={label}
            className="icon"
            title={label}
            aria-label={label}
            onClick={move}
            onKeyDown={handlePageKeys}
          >
            <Icon />
          </Button>
        ))}
      </div>
      <Position />
      <Kinds />
      <PlaybackBehavior />
      <TextButton onClick={() => setView({ isHelpOpen: true })}>Keyboard shortcuts</TextButton>
    </>
  );
}

function SpeedSlider(): ReactNode {
  const speed = usePlayhead((state) => roundSpeed(state.speed));
  const isAuto = usePlayhead((state) => state.pace === "auto");
  return (
    <label className="row">
      Speed
      <input
        type="range"
        aria-valuetext={`${formatSpeed(speed)}${isAuto ? ", automatic" : ""}`}
        min={-3}
        max={3}
        step="any"
        onKeyDown={handlePageKeys}
        value={speedToSlider(speed)}
        onChange={(event) => setSpeed(sliderToSpeed(event.currentTarget.valueAsNumber))}
      />
    </label>
  );
}

/** Shows the exact time and event number. A run that records only metrics counts its samples instead of events. */
function Position(): ReactNode {
  const event = usePlayhead((state) => state.event);
  const clock = usePlayhead((state) => formatClock(state.timeUs));
  const computed = useRun((state) => (state.version > 0 ? (state.data?.columns.length ?? 0) : 0));
  const unit = useRun((state) => (state.info?.isCounted === true ? "sample" : "event"));
  return (
    <p className="xs second">
      {clock} s, {unit} {formatInteger(event + 1)} of {formatInteger(computed)} computed
    </p>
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
        <Checkbox key={kind} checked={chosen.includes(kind)} onChange={(isOn) => toggle(kind, isOn)}>
          {TITLES[kind]}
        </Checkbox>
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
      <Checkbox checked={stops} onChange={(isOn) => setView({ stopsAtKeyEvents: isOn })}>
        stop at each of them
      </Checkbox>
      <Checkbox checked={isAuto} onChange={(isOn) => setPace(isOn ? "auto" : "fixed")}>
        slow down at role changes and failures
      </Checkbox>
    </fieldset>
  );
}
