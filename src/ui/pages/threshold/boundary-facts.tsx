import type { ReactNode } from "react";
import {
  boundaryCommand,
  boundaryTable,
  COMES_BACK,
  rangeValue,
  type LoadQuestion,
} from "../../../experiments/index.ts";
import { countText } from "../../shared/format/time.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { MOST_RUNS, PRECISION } from "./search-boundary.ts";
import type { Boundary } from "./use-boundary.ts";

/** Shows the search configuration, the number of runs, and how to reproduce the result. */
export function BoundaryFacts({ boundary }: { readonly boundary: Boundary }): ReactNode {
  const { from, question, soFar, tookMs, workers } = boundary;
  if (question === undefined || from === undefined) return null;
  const { vary, held } = question;
  const [parameter, range] = vary;
  const { source, isKnown } = from;
  const command = boundaryCommand(source.file, {
    vary,
    condition: COMES_BACK.text,
    set: question.set,
    precision: PRECISION,
    maxRuns: MOST_RUNS,
  });
  const name = source.file.replace(/^.*\//, "").replace(/\.ya?ml$/, "");
  return (
    <>
      <h3>Varied</h3>
      <Facts facts={[[parameter, `${rangeValue(range, range.low)} to ${rangeValue(range, range.high)}`]]} />
      <h3>Held</h3>
      <Facts facts={held} />
      <h3>Comes back</h3>
      <p>
        goodput, latency and backlogs return to normal; a run that is still draining is extended up to
        eightfold
      </p>
      <h3>Repeated</h3>
      <Facts
        facts={[
          ["runs with faults", countText(soFar?.runs.length ?? 0)],
          ["took", `${countText(tookMs / 1000)} s on ${workers} ${workers === 1 ? "core" : "cores"}`],
        ]}
      />
      {soFar?.result !== undefined && (
        <>
          <h3>Download</h3>
          <p className="boundary-files">
            <DownloadButton text={boundaryTable(vary, soFar.result)} fileName={`${name}.boundary.csv`}>
              CSV
            </DownloadButton>
            <DownloadButton text={jsonOf(boundary)} fileName={`${name}.boundary.json`}>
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

function Facts({ facts }: { readonly facts: LoadQuestion["held"] }): ReactNode {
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
function jsonOf({ from, question, soFar }: Boundary): string {
  const { title, engine, vary } = question!;
  const [parameter, range] = vary;
  const { file, text, set } = from!.source;
  const { result, runs, capacity, missedFaultRuns } = soFar!;
  const told = { title, engine, file, set, parameter, range, condition: COMES_BACK.text, ...result };
  return `${JSON.stringify({ ...told, missedFaultRuns, capacity, each: runs, text }, undefined, 1)}\n`;
}
