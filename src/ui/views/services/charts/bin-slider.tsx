import { useState, type KeyboardEvent, type ReactNode } from "react";
import { binOf, type TimeBins } from "../../charts/time-bins.ts";
import { secondsText } from "../../../shared/format/time.ts";
import { pause, seek } from "../../../run/state/player.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { PlotFrame, type PlotRoom } from "./plot-frame.tsx";
import type { RunLoad } from "../data/run-load.ts";

interface Props {
  readonly label: string;
  readonly bins: TimeBins;
  readonly untilUs: number;
  /** Bins that were played. */
  readonly shown: number;
  /** What a bin holds, for whoever cannot see it. */
  readonly words: (bin: number, isPointed: boolean) => string;
  /** Besides going to the bin. `height`: 0 at the foot of the plot, 1 at its top; undefined for the keyboard. */
  readonly onChoose?: (bin: number, height?: number) => void;
  /** Draws everything, given the bin that is pointed at or played. */
  readonly children: (bin: number, room: PlotRoom, isPointed: boolean) => ReactNode;
}

/** A chart over the run's time: arrow keys or the pointer read it, Enter or a click goes to the moment. */
export function BinSlider({ label, bins, untilUs, shown, words, onChoose, children }: Props): ReactNode {
  const [pointed, setPointed] = useState({ bin: -1, height: 0 });
  const nowBin = usePlayhead((state) => binOf(bins, state.timeUs - 1));
  const last = Math.max(0, shown - 1);
  const bin = Math.min(pointed.bin >= 0 ? pointed.bin : nowBin, last);
  const go = (height?: number): void => {
    pause();
    seek(Math.min(untilUs, (bin + 1) * bins.widthUs));
    onChoose?.(bin, height);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10 }[event.key];
    if (by === undefined && event.key !== "Enter") return;
    event.preventDefault();
    if (by === undefined) go();
    else setPointed({ bin: Math.min(Math.max(0, bin + by), last), height: 0 });
  };
  const at = secondsText(Math.min(untilUs, (bin + 1) * bins.widthUs), 1);
  return (
    // No input could show curves; arrow keys move along them.
    <div
      className="load-plot"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={bins.count - 1}
      aria-valuenow={bin}
      aria-valuetext={`${at} s: ${shown === 0 ? "not played yet" : words(bin, pointed.bin >= 0)}`}
      onKeyDown={onKeyDown}
      onBlur={() => setPointed({ bin: -1, height: 0 })}
      onClick={() => pointed.bin >= 0 && go(pointed.height)}
    >
      <PlotFrame
        {...{ bins, untilUs, shown }}
        pointed={pointed.bin}
        onPoint={(to, height) => setPointed({ bin: to, height })}
      >
        {(room) => children(bin, room, pointed.bin >= 0)}
      </PlotFrame>
    </div>
  );
}

/** The time up to which bins are whole, and the number of those that were played: whoever asks is drawn anew with each of them. */
export function useKnownBins(
  load: RunLoad,
  { widthUs, count }: TimeBins,
  untilUs: number,
): { readonly computedUs: number; readonly seen: number } {
  const computedUs = useRun((state) =>
    state.done ? untilUs : Math.floor(Math.min(state.computedUs, load.sampledUs) / widthUs) * widthUs,
  );
  const seen = usePlayhead((state) => (state.seenUs >= untilUs ? count : Math.floor(state.seenUs / widthUs)));
  load.extend();
  return { computedUs, seen };
}
