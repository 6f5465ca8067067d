import { scaleLinear } from "d3";
import { useRef, type ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import type { Mitigation, MitigationRun } from "../../../experiments/index.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { formatRequestRate } from "./threshold-labels.ts";

/** Height of the plot, and total height including the bracket below it. */
const HEIGHT = 56;
const TOTAL_HEIGHT = 78;
/** Width of one chart step, and the duration shown before the mitigation starts. */
const STEP_US = 500_000;
const BEFORE_US = 4_000_000;
/** Top of the y-axis relative to the request rate, with headroom for random variation. */
const HEADROOM = 1.35;

interface Props {
  readonly run: MitigationRun;
  readonly mitigation: Mitigation;
  /** Request rate, per second. */
  readonly load: number;
}

/** Plots goodput by request start time and marks the recovery time. */
export function MitigationChart(props: Props): ReactNode {
  const frame = useRef<SVGSVGElement>(null);
  const { width } = useSize(frame);
  return (
    <svg ref={frame} height={TOTAL_HEIGHT} aria-hidden="true">
      {width > 0 && <Curve {...props} width={width} />}
    </svg>
  );
}

function Curve({ run, mitigation: { atUs }, load, width }: Props & { readonly width: number }): ReactNode {
  const { successes, untilUs, recovery } = run;
  const fromUs = Math.max(0, atUs - BEFORE_US);
  const x = scaleLinear([fromUs, untilUs], [0, width]);
  const y = scaleLinear([0, HEADROOM * load], [HEIGHT, 0]);
  const binsPerStep = STEP_US / successes.binUs;
  const steps: string[] = [];
  for (
    let bin = Math.floor(fromUs / successes.binUs);
    bin + binsPerStep <= successes.ok.length;
    bin += binsPerStep
  ) {
    const ok = successes.ok.slice(bin, bin + binsPerStep).reduce((sum, one) => sum + one, 0);
    const height = Math.max(0, y((ok * 1e6) / STEP_US));
    steps.push(`V${height.toFixed(1)}H${x((bin + binsPerStep) * successes.binUs).toFixed(1)}`);
  }
  const startX = x(atUs);
  return (
    <>
      <path className="goodput" d={`M0 ${HEIGHT}${steps.join("")}V${HEIGHT}Z`} />
      <path className="ground" d={`M0 ${HEIGHT}H${width}`} />
      <path className="offered" d={`M0 ${y(load)}H${width}`} />
      <text className="quiet" x="0" y={y(load) - 4}>
        {formatRequestRate(load)}
      </text>
      <path className="cut" d={`M${startX} 0V${HEIGHT}`} />
      {recovery?.kind === "recovered" && recovery.recoveryTimeUs > 0 && !recovery.coversLastFaultOnly && (
        <Bracket
          from={x(recovery.faultEndUs)}
          to={x(recovery.faultEndUs + recovery.recoveryTimeUs)}
          label={formatTime(recovery.recoveryTimeUs)}
        />
      )}
    </>
  );
}

function Bracket({
  from,
  to,
  label,
}: {
  readonly from: number;
  readonly to: number;
  readonly label: string;
}): ReactNode {
  return (
    <>
      <path className="cut" d={`M${from} ${HEIGHT + 4}v4H${to}v-4`} />
      <text className="strong" x={to + 6} y={HEIGHT + 16}>
        {label}
      </text>
    </>
  );
}
