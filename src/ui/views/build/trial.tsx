import { useMemo, useState, type ReactNode } from "react";
import { formatRecovery, type Recovery } from "../../../metrics/index.ts";
import { dataOf } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import { componentsOf, describeTrial, trialOf, withoutTrial, withTrial } from "./systems.ts";

/** Injects a short pause and shows whether the system recovers. The result is reevaluated after each edit. */
export function Trial(): ReactNode {
  const text = useRun((state) => state.info?.text ?? "");
  const selected = useSelection(({ selection }) => (selection.kind === "group" ? selection.name : ""));
  const data = useMemo(() => dataOf(text), [text]);
  const systems = componentsOf(data).filter(({ kind }) => kind !== "clients");
  const target =
    systems.find(({ name }) => name === selected) ?? systems.find(({ kind }) => kind === "service");
  const trial = trialOf(data);
  const begin = (name: string): void =>
    void applyBuilderEdit(
      "trial",
      (before) => withTrial(before, name, playheadNow().timeUs, runNow().info?.untilUs ?? 0),
      `${name} pauses for three seconds`,
    );
  return (
    <section className="trial" aria-label="Trial">
      <h2 className="label">Test recovery</h2>
      {target !== undefined && (
        <button type="button" className="outline" onClick={() => begin(target.name)}>
          Pause {target.name} for 3 s
        </button>
      )}
      {trial !== undefined && (
        <>
          <button
            type="button"
            className="textual xs"
            onClick={() => void applyBuilderEdit("trial", withoutTrial, "Trial ended")}
          >
            End the trial
          </button>
          <Result text={text} faultDescription={describeTrial(data)} />
        </>
      )}
      <EditError at="trial" />
    </section>
  );
}

const VERDICTS = { recovered: "valid", "not-recovered": "invalid", inconclusive: "unknown" } as const;

interface TrialSummary {
  readonly text: string;
  /**
   * Display text that names the injected pause and says whether the system recovered from it. It has the form
   * `orders paused for 3 s: <verdict>`.
   */
  readonly label: string;
  readonly previousLabel: string | undefined;
}

/**
 * Shows whether the system recovers from the injected pause. The verdict covers the whole run, wherever the playhead
 * is. If the user's last edit changed the result, also shows the previous result.
 */
function Result({
  text,
  faultDescription,
}: {
  readonly text: string;
  readonly faultDescription: string;
}): ReactNode {
  const report = useRun((state) => state.report);
  const computedUs = useRun((state) => state.computedUs);
  const [summary, setSummary] = useState<TrialSummary>();
  const recoveryText = report === undefined ? undefined : recoveryLabel(report.recovery);
  if (recoveryText !== undefined && summary?.text !== text)
    setSummary({ text, label: `${faultDescription}: ${recoveryText}`, previousLabel: summary?.label });
  const verdict = VERDICTS[report?.recovery?.kind ?? "inconclusive"];
  return (
    <output className="trial-result actions">
      <span className="xs second">{faultDescription}: </span>
      {recoveryText === undefined ? (
        <span className="second">computed to {formatSeconds(computedUs, 0)} s</span>
      ) : (
        <b className={verdict}>
          <VerdictShape verdict={verdict} />
          {recoveryText}
        </b>
      )}
      {recoveryText !== undefined &&
        summary?.previousLabel !== undefined &&
        summary.previousLabel !== summary.label && (
          <span className="xs second">before your last edit: {summary.previousLabel}</span>
        )}
    </output>
  );
}

function recoveryLabel(recovery: Recovery | undefined): string {
  return recovery === undefined ? "No load to recover" : formatRecovery(recovery).title;
}
