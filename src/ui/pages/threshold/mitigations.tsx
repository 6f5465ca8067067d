import { useRef, type ReactNode } from "react";
import { scaleLinear } from "d3";
import type { Mitigation, MitigationRun } from "../../../experiments/index.ts";
import { formatRecovery } from "../../../metrics/index.ts";
import { formatInteger, formatTimestamp } from "../../shared/format/time.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { goTo } from "../../shared/navigation/url.ts";
import { formatRequestRate } from "./threshold-labels.ts";
import { NO_MITIGATION, type MitigationResults } from "./use-threshold-search.ts";
import { formatTime } from "../../../base/index.ts";
import { useSize } from "../../shared/browser/use-size.ts";

/** Shows a small chart per mitigation, with whether the system recovers, how quickly, and at what cost. */
export function MitigationList({ results }: { readonly results: MitigationResults }): ReactNode {
  const { mitigations, runs } = results;
  const { list, load } = mitigations;
  const times = new Set(list.map(({ atUs }) => atUs));
  const baseline = runs.get(NO_MITIGATION);
  return (
    <section className="mitigations">
      <h2>
        {list.length === 1 ? "One mitigation" : `${spellNumber(list.length)} mitigations`} at{" "}
        {formatRequestRate(load)} requests per second
      </h2>
      <p className="second">
        {list.every(({ isFromStart }) => isFromStart)
          ? "Each applies from the start of the run. "
          : times.size === 1 &&
            !list.some(({ isFromStart }) => isFromStart) &&
            `Each starts at ${formatTimestamp(list[0]!.atUs)} of the same run. `}
        {times.size === 1 && `Requests are counted from ${formatTimestamp(list[0]!.atUs)}. `}
        Recovery time counts from the end of the last fault; a mitigation does not restart it. Green shows
        goodput; the dotted line shows the request rate.
        {baseline !== undefined &&
          ` Without mitigation, ${formatInteger(baseline.errors)} of ${formatInteger(baseline.operations)} requests end in an error, after ${formatInteger(baseline.retries)} retries.`}
      </p>
      <ol>
        {list.map((mitigation) => (
          <li key={mitigation.description}>
            <h3>{titleOf(mitigation)}</h3>
            <Outcome {...{ results, mitigation }} run={runs.get(mitigation.description)} />
          </li>
        ))}
      </ol>
    </section>
  );
}

interface OutcomeProps {
  readonly results: MitigationResults;
  readonly mitigation: Mitigation;
  readonly run: MitigationRun | undefined;
}

const VERDICTS = { recovered: "valid", "not-recovered": "invalid", inconclusive: "unknown" } as const;

function Outcome({ results: { from, mitigations, seed }, mitigation, run }: OutcomeProps): ReactNode {
  if (run === undefined) return <p className="mitigation-waiting">…</p>;
  const { recovery, errors, retries } = run;
  const verdict = VERDICTS[recovery?.kind ?? "inconclusive"];
  const open = (): void => void from.hashOf(mitigation.set, seed).then(goTo);
  return (
    <>
      <p className={`mitigation-verdict ${verdict}`}>
        <VerdictShape verdict={verdict} />
        <b>{recovery === undefined ? "No fault to recover from" : formatRecovery(recovery).title}</b>
      </p>
      <MitigationChart {...{ run, mitigation }} load={mitigations.load} />
      <p className="mitigation-costs">
        <span>
          errors <b>{formatInteger(errors)}</b>
        </span>
        <span>
          retries <b>{formatInteger(retries)}</b>
        </span>
        <button type="button" className="textual" aria-label={`Open: ${titleOf(mitigation)}`} onClick={open}>
          Open
        </button>
      </p>
    </>
  );
}

/** Returns the mitigation's title without its list number from the lesson. */
function titleOf({ description }: Mitigation): string {
  return description.replace(/^\d+\.\s+/, "").replace(/\.$/, "");
}

const NUMBER_NAMES = ["Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"];

const spellNumber = (count: number): string => NUMBER_NAMES[count - 2] ?? String(count);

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
function MitigationChart(props: Props): ReactNode {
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
