import { Fragment, type ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import type { Settings } from "../../shared/navigation/route.ts";
import { Downloads } from "./downloads.tsx";
import { toFactorTexts } from "./sensitivity/factor-text.ts";
import { RunLength } from "./form/run-length.tsx";
import { SAMPLE_METHOD_LABELS } from "./sample/choose-sample.tsx";
import { parseSamplePlan } from "./sample/sample-plan.ts";
import { formatTimeEstimate } from "./time-left.ts";
import type { SweepUrl } from "../../views/experiments/sweep-url.ts";
import { sweepCommand, sweepRecord } from "./sweep-command.ts";
import type { SweepScenario } from "./use-sweep-scenario.ts";
import type { Sweep } from "./use-sweep.ts";

interface Props {
  readonly document: SweepScenario;
  readonly urlParams: SweepUrl;
  readonly sweep: Sweep;
  readonly onChange: () => void;
}

/** Shows a sweep's configuration, its progress, and how to reproduce it. */
export function SweepDetails({ document, urlParams, sweep, onChange }: Props): ReactNode {
  const { vary, sample, seeds = 1 } = urlParams;
  const plan = parseSamplePlan(sample ?? "");
  const { params, faults, from } = document;
  const pathOf = (name: string): string => params.find((one) => one.name === name)?.path ?? name;
  const isVaried = (name: string): boolean => vary.some(([other]) => other === name);
  const fixedParams = params
    .filter(({ name, path }) => !isVaried(name) && !isVaried(path))
    .map(({ name, value }) => [name, value] as const);
  // If a fault setting is varied, the faults differ between combinations.
  const areFaultsFixed = vary.every(([name]) => !pathOf(name).startsWith("faults"));
  const fixedSettings: Settings =
    faults.length === 0 || !areFaultsFixed ? fixedParams : [...fixedParams, ["fault", faults.join(", ")]];
  const lists = (plan === undefined ? vary : toFactorTexts(vary)).map(
    ([name, values]) => [name, values.replace(/,\s*/g, ", ")] as const,
  );
  const command = sweepCommand(from.source, urlParams, params);
  return (
    <>
      {vary.length > 0 && <h3>Varied</h3>}
      <DefinitionList
        entries={
          plan === undefined
            ? lists
            : [...lists, ["a sample", `${formatInteger(plan.points)}, ${SAMPLE_METHOD_LABELS[plan.method]}`]]
        }
      />
      {fixedSettings.length > 0 && <h3>Fixed</h3>}
      <DefinitionList entries={fixedSettings} />
      <h3>Replications</h3>
      <DefinitionList entries={[["seeds", seeds === 1 ? "1" : `1 to ${formatInteger(seeds)}`]]} />
      <RunLength {...{ document, vary }} />
      <Progress sweep={sweep} />
      <p className="sweep-actions">
        <button type="button" className="outline" onClick={onChange}>
          {sweep.phase === "running" ? "Cancel and change" : "Change and run again"}
        </button>
        <CopyButton text={location.href} itemName="link" className="textual">
          Copy link
        </CopyButton>
      </p>
      {sweep.prepared !== undefined && (
        <>
          <h3>Download, with provenance</h3>
          <Downloads {...{ document, sweep, command }} record={sweepRecord(from.source, urlParams, params)} />
        </>
      )}
      <h3>Same result from a terminal</h3>
      <pre className="mono">{withBreaks(command.replaceAll(" --", " \\\n  --"))}</pre>
      <CopyButton text={command} itemName="command" />
    </>
  );
}

/** Lets a long argument wrap between its values rather than within one. */
function withBreaks(text: string): ReactNode {
  return text.split(/(?<=[,=/])/).map((part, index) => (
    // oxlint-disable-next-line react/no-array-index-key
    <Fragment key={index}>
      {part}
      <wbr />
    </Fragment>
  ));
}

function DefinitionList({ entries }: { readonly entries: Settings }): ReactNode {
  if (entries.length === 0) return null;
  return (
    <dl>
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Progress({ sweep }: Pick<Props, "sweep">): ReactNode {
  const { phase, runs, error, pause, resume } = sweep;
  const [done, total] = [runs?.done ?? 0, runs?.total ?? 1];
  const isOver = phase === "done";
  return (
    <div className={`sweep-progress ${phase}`} role={phase === "failed" ? "alert" : undefined}>
      <progress max={total} value={done} aria-label="Runs computed" />
      <p>
        {runs === undefined
          ? "Reading the combinations…"
          : isOver
            ? `${formatInteger(total)} ${total === 1 ? "run" : "runs"}${formatElapsed(sweep)}`
            : `${formatInteger(done)} of ${formatInteger(total)} runs${formatRemaining(sweep)}`}
      </p>
      {phase === "failed" && <p>{error}</p>}
      {phase === "running" && (
        <button type="button" className="textual" onClick={pause}>
          Pause
        </button>
      )}
      {(phase === "paused" || phase === "failed") && (
        <button type="button" className="textual" onClick={resume}>
          Resume
        </button>
      )}
    </div>
  );
}

/** Formats the elapsed time if the sweep ran without interruption. */
function formatElapsed({ runs, sinceResume, workers }: Sweep): string {
  if (sinceResume.runs < (runs?.total ?? Infinity)) return "";
  return ` in ${formatTime(sinceResume.ms * 1_000)} on ${workers} ${workers === 1 ? "core" : "cores"}`;
}

/** Formats the remaining time, estimated from the rate since the sweep last started or resumed. */
function formatRemaining({ phase, runs, sinceResume }: Sweep): string {
  if (phase === "paused") return ", paused";
  if (phase !== "running" || runs === undefined || sinceResume.runs === 0) return "";
  const remainingMs = ((runs.total - runs.done) * sinceResume.ms) / sinceResume.runs;
  return `, ${formatTimeEstimate(remainingMs)} left`;
}
