import type { ReactNode } from "react";
import {
  formatThresholdCommand,
  formatThresholdCsv,
  RECOVERED_CONDITION,
  rangeValue,
  type LoadSearchPlan,
} from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { MAX_THRESHOLD_RUNS, PRECISION } from "./search-threshold.ts";
import type { ThresholdPageState } from "./use-threshold-search.ts";

/** Shows the search configuration, the number of runs, and how to reproduce the result. */
export function ThresholdDetails({ search }: { readonly search: ThresholdPageState }): ReactNode {
  const { from, question, soFar, tookMs, workers } = search;
  if (question === undefined || from === undefined) return null;
  const { vary, held } = question;
  const [parameter, range] = vary;
  const { source, isKnown } = from;
  const command = formatThresholdCommand(source.file, {
    vary,
    condition: RECOVERED_CONDITION.text,
    set: question.set,
    precision: PRECISION,
    maxRuns: MAX_THRESHOLD_RUNS,
  });
  const name = source.file.replace(/^.*\//, "").replace(/\.ya?ml$/, "");
  return (
    <>
      <h3>Varied</h3>
      <DefinitionList
        facts={[[parameter, `${rangeValue(range, range.low)} to ${rangeValue(range, range.high)}`]]}
      />
      <h3>Fixed</h3>
      <DefinitionList facts={held} />
      <h3>Recovery condition</h3>
      <p>
        goodput, latency and backlogs return to normal; a run that is still draining is extended up to
        eightfold
      </p>
      <h3>Replications</h3>
      <DefinitionList
        facts={[
          ["runs with faults", formatInteger(soFar?.runs.length ?? 0)],
          ["took", `${formatInteger(tookMs / 1000)} s on ${workers} ${workers === 1 ? "core" : "cores"}`],
        ]}
      />
      {soFar?.result !== undefined && (
        <>
          <h3>Download</h3>
          <p className="threshold-files">
            <DownloadButton text={formatThresholdCsv(vary, soFar.result)} fileName={`${name}.boundary.csv`}>
              CSV
            </DownloadButton>
            <DownloadButton text={jsonOf(search)} fileName={`${name}.boundary.json`}>
              JSON
            </DownloadButton>
            {!isKnown && (
              <DownloadButton text={source.text} fileName={source.file.replace(/^.*\//, "")}>
                Scenario
              </DownloadButton>
            )}
          </p>
        </>
      )}
      <h3>Same result from a terminal</h3>
      <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
      <CopyButton text={command} what="command" />
    </>
  );
}

function DefinitionList({ facts }: { readonly facts: LoadSearchPlan["held"] }): ReactNode {
  return (
    <dl>
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** Serializes the result together with all of its inputs. */
function jsonOf({ from, question, soFar }: ThresholdPageState): string {
  const { title, engine, vary } = question!;
  const [parameter, range] = vary;
  const { file, text, set } = from!.source;
  const { result, runs, capacity, skippedFaultRuns } = soFar!;
  const summary = {
    title,
    engine,
    file,
    set,
    parameter,
    range,
    condition: RECOVERED_CONDITION.text,
    ...result,
  };
  return `${JSON.stringify({ ...summary, skippedFaultRuns, capacity, each: runs, text }, undefined, 1)}\n`;
}
