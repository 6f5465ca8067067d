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
  const { from, plan, searchState, elapsedMs, workers } = search;
  if (plan === undefined || from === undefined) return null;
  const { vary, constants } = plan;
  const [parameter, range] = vary;
  const { source, isInGallery } = from;
  const command = formatThresholdCommand(source.file, {
    vary,
    condition: RECOVERED_CONDITION.text,
    set: plan.set,
    precision: PRECISION,
    maxRuns: MAX_THRESHOLD_RUNS,
  });
  const name = source.file.replace(/^.*\//, "").replace(/\.ya?ml$/, "");
  return (
    <>
      <h3>Varied</h3>
      <DefinitionList
        entries={[[parameter, `${rangeValue(range, range.low)} to ${rangeValue(range, range.high)}`]]}
      />
      <h3>Fixed</h3>
      <DefinitionList entries={constants} />
      <h3>Recovery condition</h3>
      <p>
        goodput, latency and backlogs return to normal; a run that is still draining is extended up to
        eightfold
      </p>
      <h3>Replications</h3>
      <DefinitionList
        entries={[
          ["runs with faults", formatInteger(searchState?.runs.length ?? 0)],
          ["took", `${formatInteger(elapsedMs / 1000)} s on ${workers} ${workers === 1 ? "core" : "cores"}`],
        ]}
      />
      {searchState?.result !== undefined && (
        <>
          <h3>Download</h3>
          <p className="threshold-files">
            <DownloadButton
              text={formatThresholdCsv(vary, searchState.result)}
              fileName={`${name}.boundary.csv`}
            >
              CSV
            </DownloadButton>
            <DownloadButton text={jsonOf(search)} fileName={`${name}.boundary.json`}>
              JSON
            </DownloadButton>
            {!isInGallery && (
              <DownloadButton text={source.text} fileName={source.file.replace(/^.*\//, "")}>
                Scenario
              </DownloadButton>
            )}
          </p>
        </>
      )}
      <h3>Same result from a terminal</h3>
      <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
      <CopyButton text={command} itemName="command" />
    </>
  );
}

function DefinitionList({ entries }: { readonly entries: LoadSearchPlan["constants"] }): ReactNode {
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

/** Serializes the result together with all of its inputs. */
function jsonOf({ from, plan, searchState }: ThresholdPageState): string {
  const { title, engine, vary } = plan!;
  const [parameter, range] = vary;
  const { file, text, set } = from!.source;
  const { result, runs, capacity, skippedFaultRuns } = searchState!;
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
