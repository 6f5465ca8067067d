import { useMemo, useState, type ReactNode } from "react";
import { formatRecovery } from "../../../metrics/index.ts";
import { dataOf } from "../../../session/index.ts";
import { US_PER_UNIT } from "../../shared/format/quantity.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { TextButton, ToolButton } from "../../shared/components/controls.tsx";
import { edit } from "../../run/engine/run-edits.ts";
import { compareMitigations } from "../experiments/open-experiment.ts";
import { useSafeLoad } from "../experiments/experiment-memory.ts";
import { useLoad } from "../services/data/use-load.ts";
import { LoadBar, RecoveryThresholdButton } from "../services/load-dial.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import { componentsOf, describeTrial, trialOf, withChanges, withoutTrial, withTrial } from "./systems.ts";

/** Sets the request rate of the selected client group, or of the first one, for the whole run. */
export function BaseLoad(): ReactNode {
  const load = useLoad()?.load;
  const text = useRun((state) => state.info?.text ?? "");
  const selected = useSelection(({ selection }) => (selection.kind === "group" ? selection.name : ""));
  const found = useSafeLoad();
  const { name, rate, safe } = useMemo(() => {
    const all = componentsOf(dataOf(text)).filter(({ kind }) => kind === "clients");
    const clients = all.find((one) => one.name === selected) ?? all[0];
    if (clients === undefined) return { name: "", rate: NaN };
    // The safe load holds for as long as nothing but the rate changes.
    const withoutRate = (source: string): string =>
      JSON.stringify(withChanges(dataOf(source), clients, { rate: undefined }));
    const isCurrent = all.length === 1 && found.text !== "" && withoutRate(found.text) === withoutRate(text);
    const [, count, unit = ""] = /^([\d.]+)\/(\w+)$/.exec(String(clients.settings["rate"])) ?? [];
    const perSecond = (Number(count) * 1e6) / (US_PER_UNIT[unit] ?? NaN);
    return { name: clients.name, rate: perSecond, safe: isCurrent ? found.perSecond : undefined };
  }, [text, selected, found]);
  const clients = load?.group(name);
  if (load === undefined || clients === undefined || Number.isNaN(rate)) return null;
  const onChange = (next: number) =>
    edit({ do: "set", path: `clients.${name}.rate`, value: `${next}/s` }, false);
  return <LoadBar {...{ load, clients, rate, safe, onChange }} row={-1} />;
}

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
    <section className="trial actions" aria-label="Trial">
      <h2 className="label">Test recovery</h2>
      {target !== undefined && (
        <ToolButton className="outline" onClick={() => begin(target.name)}>
          Pause {target.name} for 3 s
        </ToolButton>
      )}
      {trial !== undefined && (
        <>
          <TextButton
            className="xs"
            onClick={() => void applyBuilderEdit("trial", withoutTrial, "Trial ended")}
          >
            End the trial
          </TextButton>
          <RecoveryThresholdButton />
          <TextButton className="xs" onClick={compareMitigations}>
            Compare mitigations
          </TextButton>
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
  /** Such as `orders paused for 3 s: No recovery within 20 s`. */
  readonly label: string;
  readonly previousLabel: string | undefined;
}

/**
 * Shows whether the system recovers from the injected pause. The verdict covers the whole run, wherever the playhead
 * is. If the user's last edit changed the result, also shows the previous result.
 */
function Result({ text, faultDescription }: Record<"text" | "faultDescription", string>): ReactNode {
  const report = useRun((state) => state.report);
  const computedUs = useRun((state) => state.computedUs);
  const [summary, setSummary] = useState<TrialSummary>();
  const recoveryText =
    report && (report.recovery ? formatRecovery(report.recovery).title : "No load to recover");
  if (recoveryText !== undefined && summary?.text !== text)
    setSummary({ text, label: `${faultDescription}: ${recoveryText}`, previousLabel: summary?.label });
  const verdict = VERDICTS[report?.recovery?.kind ?? "inconclusive"];
  return (
    <output className="trial-result actions">
      <span className="xs second">{faultDescription}: </span>
      {recoveryText === undefined ? (
        <span className="second">computed to {formatSeconds(computedUs, 0)} s</span>
      ) : (
        <VerdictMark verdict={verdict} label={recoveryText} />
      )}
      {verdict === "invalid" && <span className="xs">{report?.diagnosis?.headline}</span>}
      {recoveryText !== undefined &&
        summary?.previousLabel !== undefined &&
        summary.previousLabel !== summary.label && (
          <span className="xs second">before your last edit: {summary.previousLabel}</span>
        )}
    </output>
  );
}
