import { useState, type KeyboardEvent, type ReactNode } from "react";
import { binOf, type TimeBins, type RunLoad } from "../../../../session/index.ts";
import { formatSeconds } from "../../../shared/format/time.ts";
import { pause, seek } from "../../../run/state/player.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { PlotFrame, type PlotArea } from "./plot-frame.tsx";

interface Props {
  readonly label: string;
  readonly bins: TimeBins;
  readonly untilUs: number;
  /** Number of time bins that playback has passed so far. Later bins are hidden. */
  readonly shown: number;
  /**
   * Returns screen reader text for the chart's values in one time bin. `isPointed` is true if the user picked the bin
   * with the pointer or the arrow keys, and false if it is the bin at the playhead.
   */
  readonly describe: (bin: number, isPointed: boolean) => string;
  /**
   * Called after seeking to a bin. `height` ranges from 0 at the bottom of the plot to 1 at the top, and is undefined
   * for keyboard input.
   */
  readonly onChoose?: (bin: number, height?: number) => void;
  /** Renders the chart, given the bin under the cursor or at the playhead. */
  readonly children: (bin: number, plotArea: PlotArea, isPointed: boolean) => ReactNode;
}

/** Makes a time series chart interactive. The pointer or arrow keys inspect a bin, and a click or Enter seeks to it. */
export function BinSlider({ label, bins, untilUs, shown, describe, onChoose, children }: Props): ReactNode {
  const [pointed, setPointed] = useState({ bin: -1, height: 0 });
  const nowBin = usePlayhead((state) => binOf(bins, state.timeUs - 1));
  const last = Math.max(0, shown - 1);
  const bin = Math.min(pointed.bin >= 0 ? pointed.bin : nowBin, last);
  const seekToBin = (height?: number): void => {
    pause();
    seek(Math.min(untilUs, (bin + 1) * bins.widthUs));
    onChoose?.(bin, height);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10 }[event.key];
    if (by === undefined && event.key !== "Enter") return;
    event.preventDefault();
    if (by === undefined) seekToBin();
    else setPointed({ bin: Math.min(Math.max(0, bin + by), last), height: 0 });
  };
  const at = formatSeconds(Math.min(untilUs, (bin + 1) * bins.widthUs), 1);
  return (
    // This is a `div` with the slider role, because a native range input cannot contain a chart. The arrow keys move
    // between the chart's time bins.
    <div
      className="load-plot"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={bins.count - 1}
      aria-valuenow={bin}
      aria-valuetext={`${at} s: ${shown === 0 ? "not played yet" : describe(bin, pointed.bin >= 0)}`}
      onKeyDown={onKeyDown}
      onBlur={() => setPointed({ bin: -1, height: 0 })}
      onClick={() => pointed.bin >= 0 && seekToBin(pointed.height)}
    >
      <PlotFrame
        {...{ bins, untilUs, shown }}
        pointed={pointed.bin}
        onPoint={(to, height) => setPointed({ bin: to, height })}
      >
        {(area) => children(bin, area, pointed.bin >= 0)}
      </PlotFrame>
    </div>
  );
}

/**
 * Returns how much of a chart's time axis can be shown:
 *
 * - `computedUs` is the end of the last time bin that has been fully simulated and sampled.
 * - `seen` is the number of time bins that playback has passed.
 *
 * The calling component rerenders once per new bin.
 */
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
