import { PauseIcon, PlayIcon } from "lucide-react";
import type { ReactNode } from "react";
import { formatSeconds, formatTimestamp } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { pause } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { playOrFocusQuestion } from "./play-actions.ts";
import { Timeline } from "./timeline.tsx";
import { Button } from "../../shared/components/controls.tsx";
import "./playback-bar.css";

interface Props {
  readonly compact: boolean;
  readonly steps?: ReactNode;
  readonly children?: ReactNode;
}

/** The play button, the timeline, and the time. The home page needs no other controls, so it does not load them. */
export function BasicPlaybackBar({ compact, steps, children }: Props): ReactNode {
  return (
    <footer className={compact ? "playback compact" : "playback"} aria-label="Playback">
      <PlayButton />
      {steps}
      <Timeline compact={compact} />
      <Time />
      {children}
    </footer>
  );
}

function PlayButton(): ReactNode {
  const isPlaying = usePlayhead((state) => state.isPlaying);
  return (
    <Button
      className="play"
      aria-label={isPlaying ? "Pause" : "Play"}
      onClick={isPlaying ? pause : playOrFocusQuestion}
    >
      {isPlaying ? <PauseIcon fill="currentColor" /> : <PlayIcon fill="currentColor" />}
    </Button>
  );
}

function Time(): ReactNode {
  // The views of a run with services show rates, for which milliseconds are noise.
  const digits = useRun((state) => (state.data?.samples === undefined ? 3 : 1));
  const time = usePlayhead((state) => formatSeconds(state.timeUs, digits));
  const untilUs = useRun((state) => state.info?.untilUs);
  if (untilUs === undefined) return null;
  return (
    <p className="playback-time">
      {/* The fixed width keeps the timeline from moving when the time gains a digit. */}
      <b style={{ minWidth: `${formatSeconds(untilUs, digits).length + 1}ch` }}>{time} s</b>{" "}
      <span className="quiet">of {formatTimestamp(untilUs)}</span>
    </p>
  );
}
