import {
  CircleChevronLeftIcon,
  CircleChevronRightIcon,
  PauseIcon,
  PlayIcon,
  SkipBackIcon,
  SkipForwardIcon,
  StepBackIcon,
  StepForwardIcon,
} from "lucide-react";
import type { ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { pause, setSpeed, toEnd, toStart } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import {
  playOrFocusQuestion,
  stepAndAnnounce,
  stepKeyEventAndAnnounce,
  toggleReversePlayback,
} from "./play-actions.ts";
import { Timeline } from "./timeline.tsx";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { Popover } from "../../shared/components/popover.tsx";
import { formatSpeed, sliderToSpeed, speedToSlider } from "../../shared/format/speed.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { setSearchOpen } from "../search/search-store.ts";
import "./playback-bar.css";

/** The playback bar: play, step, and speed controls, and the timeline. */
export function PlaybackBar(): ReactNode {
  return (
    <footer className="playback" aria-label="Playback">
      <div className="playback-bar">
        <button type="button" className="icon wide" aria-label="To the start" onClick={toStart}>
          <SkipBackIcon fill="currentColor" />
        </button>
        <button
          type="button"
          className="icon"
          aria-label="Step back one event"
          onClick={() => stepAndAnnounce(-1)}
        >
          <StepBackIcon fill="currentColor" />
        </button>
        <PlayBackButton />
        <PlayButton />
        <button type="button" className="icon" aria-label="Step one event" onClick={() => stepAndAnnounce(1)}>
          <StepForwardIcon fill="currentColor" />
        </button>
        <button
          type="button"
          className="icon wide"
          aria-label="To the end of what is computed"
          onClick={toEnd}
        >
          <SkipForwardIcon fill="currentColor" />
        </button>
        <SpeedControl />
        <KeyEventControls />
        <ProjectedKeys />
        <div className="playback-labels">
          <EventCounter />
          <button type="button" className="textual" title="Ctrl+K" onClick={() => setSearchOpen(true)}>
            Find
          </button>
          <button type="button" className="textual" onClick={() => setView({ isHelpOpen: true })}>
            Keys
          </button>
        </div>
      </div>
      <Timeline />
    </footer>
  );
}

/** Shows the main keyboard shortcuts to the audience in projector mode. */
function ProjectedKeys(): ReactNode {
  const isProjector = useTheme((state) => state.isProjector);
  if (!isProjector) return null;
  return (
    <dl className="projected-keys">
      {PROJECTED_SHORTCUTS.map(([keys, action]) => (
        <div key={action}>
          <dt>
            {keys.map((key) => (
              <kbd key={key}>{key}</kbd>
            ))}
          </dt>
          <dd>{action}</dd>
        </div>
      ))}
    </dl>
  );
}

const PROJECTED_SHORTCUTS: readonly (readonly [keys: readonly string[], does: string])[] = [
  [["Space"], "play"],
  [["Left", "Right"], "event"],
  [["PgUp", "PgDn"], "key event"],
  [["Ctrl+K"], "find"],
];

function PlayBackButton(): ReactNode {
  const isPlaying = usePlayhead((state) => state.isPlaying && state.direction < 0);
  const isAtStart = usePlayhead((state) => state.event < 0);
  return (
    <button
      type="button"
      className="icon"
      aria-label={isPlaying ? "Pause playing backwards" : "Play backwards"}
      disabled={isAtStart}
      onClick={toggleReversePlayback}
    >
      {isPlaying ? <PauseIcon fill="currentColor" /> : <PlayIcon fill="currentColor" className="mirrored" />}
    </button>
  );
}

function PlayButton(): ReactNode {
  const isPlaying = usePlayhead((state) => state.isPlaying && state.direction > 0);
  return (
    <button
      type="button"
      className="play"
      aria-label={isPlaying ? "Pause" : "Play"}
      onClick={isPlaying ? pause : playOrFocusQuestion}
    >
      {isPlaying ? <PauseIcon fill="currentColor" /> : <PlayIcon fill="currentColor" />}
    </button>
  );
}

/**
 * Shows the playhead's event number, the number of simulated events, and the simulation's progress. A run that records
 * only metrics counts its periodic samples instead of events.
 */
function EventCounter(): ReactNode {
  const event = usePlayhead((state) => state.event);
  const computed = useRun((state) => (state.version > 0 ? (state.data?.columns.length ?? 0) : 0));
  const percent = useRun(({ done, computedUs, info }) =>
    done || info === undefined ? 100 : Math.floor((computedUs / info.untilUs) * 100),
  );
  const budget = useRun((state) => state.budget);
  const info = useRun((state) => state.info);
  if (info === undefined) return null;
  return (
    <span data-testid="count">
      {info.isCounted ? "sample" : "event"} {formatInteger(event + 1)} of {formatInteger(computed)}{" "}
      {budget === undefined ? "computed" : `then stopped: limit of ${budget}`}
      {budget === undefined && percent < 100 && `, ${percent}%`}
    </span>
  );
}

const KeyEventOptions = onDemandWithoutSuspense(
  async () => (await import("./key-event-options.tsx")).KeyEventOptions,
);

/**
 * Buttons that jump to the previous or next notable event, such as a fault or a leader change, and a filter for which
 * kinds of events they visit.
 */
function KeyEventControls(): ReactNode {
  return (
    <div className="key-event-controls">
      <button
        type="button"
        className="icon"
        aria-label="To the previous key event"
        onClick={() => stepKeyEventAndAnnounce(-1)}
      >
        <CircleChevronLeftIcon />
      </button>
      <KeyEventFilter />
      <button
        type="button"
        className="icon"
        aria-label="To the next key event"
        onClick={() => stepKeyEventAndAnnounce(1)}
      >
        <CircleChevronRightIcon />
      </button>
    </div>
  );
}

function KeyEventFilter(): ReactNode {
  return (
    <Popover
      trigger="Key events"
      triggerClass="key-event-button wide"
      label="Key events"
      className="key-event-filter"
    >
      <KeyEventOptions />
    </Popover>
  );
}

/** Logarithmic playback speed slider. On phones, the bar shows only the value and the slider opens in a popover. */
function SpeedControl(): ReactNode {
  const speed = usePlayhead((state) => roundSpeed(state.speed));
  const isAuto = usePlayhead((state) => state.pace === "auto");
  const isPhone = useIsPhone();
  const speedText = formatSpeed(speed);
  if (!isPhone)
    return (
      <div className="speed">
        <Slider speed={speed} isAuto={isAuto} />
        <output>
          {speedText}
          {isAuto && <small className="wide"> auto</small>}
        </output>
      </div>
    );
  return (
    <Popover
      trigger={speedText}
      triggerClass="speed-now"
      triggerLabel={`Speed: ${speedText}`}
      label="Playback speed"
      className="speed"
    >
      <Slider speed={speed} isAuto={isAuto} />
    </Popover>
  );
}

interface SliderProps {
  readonly speed: number;
  /** Whether playback slows down automatically near key events. */
  readonly isAuto: boolean;
}

function Slider({ speed, isAuto }: SliderProps): ReactNode {
  return (
    <>
      <span className="wide">slow</span>
      <input
        type="range"
        aria-label="Speed"
        aria-valuetext={`${formatSpeed(speed)}${isAuto ? ", automatic" : ""}`}
        min={-3}
        max={3}
        step="any"
        value={speedToSlider(speed)}
        onChange={(event) => setSpeed(sliderToSpeed(event.currentTarget.valueAsNumber))}
      />
      <span className="wide">fast</span>
    </>
  );
}

/** Rounds to two significant digits, so automatic pacing does not rerender the control on every small change. */
function roundSpeed(speed: number): number {
  return speed >= 1 ? Number(speed.toPrecision(2)) : 1 / Number((1 / speed).toPrecision(2));
}
