import type { ReactNode } from "react";
import { sliderToSpeed, formatSpeed, speedToSlider } from "../../shared/format/speed.ts";
import { Popover } from "../../shared/components/popover.tsx";
import { useIsPhone } from "../../shared/components/use-media.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { setSpeed } from "../../run/state/player.ts";

/** Logarithmic playback speed slider. On phones, the bar shows only the value and the slider opens in a popover. */
export function SpeedControl(): ReactNode {
  const speed = usePlayhead((state) => roundSpeed(state.speed));
  const isAuto = usePlayhead((state) => state.pace === "auto");
  const isPhone = useIsPhone();
  const words = formatSpeed(speed);
  if (!isPhone)
    return (
      <div className="speed">
        <Slider speed={speed} isAuto={isAuto} />
        <output>
          {words}
          {isAuto && <small className="wide"> auto</small>}
        </output>
      </div>
    );
  return (
    <Popover id="speed" className="speed-now" panelClass="speed" label={`Speed: ${words}`} words={words}>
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
