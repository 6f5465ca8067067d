import type { ReactNode } from "react";
import { ok } from "../../../base/index.ts";
import { NEAR_THRESHOLD, type ScaledRunResult } from "../../../experiments/index.ts";
import { describeScaledRun, describeScaledRunCost, type ScaledRunText } from "../../../session/index.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { DataTable } from "../../shared/components/data-table.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatMean, keepUnits } from "../../shared/format/time.ts";
import { docHash } from "../../shared/navigation/route.ts";
import { Warnings } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { thresholdHash } from "../../views/experiments/experiment-urls.ts";
import { Details, FormExperimentPage, type FormExperiment, type Inputs } from "./form-experiment.tsx";
import { runScaled, SCALED_RUN_FIELDS, scaledRunCommand, type ScaledRunState } from "./run-scaled.ts";

const SCALED_RUN: FormExperiment = {
  kind: "scaled-run",
  title: "Scaled run",
  explanation:
    "Simulates a fraction of the load on the same fraction of the replicas, and reports full-size figures. The error of each figure is estimated from two scales.",
  fieldsOf: () => ok(SCALED_RUN_FIELDS),
  commandOf: ({ scenario, values }) => scaledRunCommand(scenario.from.source, values),
  Outcome,
};

/** Estimates the metrics of a large fleet from two smaller ones, like `lightcone run --scale`. */
export function ScaledRunPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  return <FormExperimentPage experiment={SCALED_RUN} {...{ of, query }} />;
}

const WITHOUT_RESULT = {
  running: "Running at two scales…",
  canceled: "Canceled before the scaled runs finished.",
  failed: "The scaled runs failed.",
  done: "",
};

function Outcome({ scenario, scenarioRef, values }: Inputs): ReactNode {
  const { source } = scenario.from;
  const experiment = useExperiment<ScaledRunState>(
    ["scaled-run", source, values],
    { runs: 0, expected: 1, share: 0 },
    (pool, onProgress) => runScaled(pool, source, values, onProgress),
  );
  const { phase } = experiment;
  const { result, refusals, runs, expected, share, cost = 1 } = experiment.results;
  if (refusals !== undefined) return <Refusal reasons={refusals} />;
  const warning = describeScaledRunCost(cost);
  const warnings = <Warnings warnings={warning === undefined ? [] : [warning]} />;
  if (result === undefined)
    return (
      <>
        <h2 className="experiment-result">{WITHOUT_RESULT[phase]}</h2>
        {warnings}
        <ExperimentProgress {...{ experiment, runs, expected, share }} bound="exactly" />
      </>
    );
  const confirms = values["confirm"] === "true";
  const isConfirming = confirms && phase === "running";
  const text = describeScaledRun(result, confirms && !isConfirming);
  const hasEstimates = result.whyUnknown === undefined;
  const isNearThreshold = result.whyUnknown === NEAR_THRESHOLD;
  return (
    <>
      <h2 className="experiment-result">{hasEstimates ? formatEstimates(text) : text.headline}</h2>
      <p className="experiment-lead">
        {hasEstimates && text.headline} {text.confirmation}
        {isConfirming &&
          `The full-size run is in progress. It takes about ${formatMean(1 / cost)} times as long as the scaled runs.`}
        {!confirms &&
          (hasEstimates || isNearThreshold) &&
          `Select “Confirm at full size” to ${hasEstimates ? "test it" : "measure the metrics"}.`}{" "}
        {isNearThreshold && scenario.threshold.ok && (
          <a href={thresholdHash({ ...scenarioRef, scale: values["scale"]!.trim() })}>
            Locate the recovery threshold
          </a>
        )}
      </p>
      {warnings}
      {phase !== "done" && <ExperimentProgress {...{ experiment, runs }} />}
      <Results {...{ result, text }} />
    </>
  );
}

/** Keeps a figure on one line, except that a rate can wrap before its unit. */
function unbroken(text: string): string {
  return keepUnits(text).replaceAll("± ", "±\u00A0").replaceAll("per s", "per\u00A0s");
}

function formatEstimates({ metrics }: ScaledRunText): string {
  const estimates = metrics.rows
    .filter(
      ({ name, error, reason }) =>
        ["goodput", "availability"].includes(name) && error !== "" && reason === undefined,
    )
    .map(({ name, value, error }) => `${name} ${`${value} ${error}`.replaceAll(" ", "\u00A0")}`);
  return estimates.length === 0
    ? "Goodput and availability are unknown."
    : `Estimated ${estimates.join(", ")}.`;
}

function Results({
  result,
  text,
}: {
  readonly result: ScaledRunResult;
  readonly text: ScaledRunText;
}): ReactNode {
  const { metrics, claims, omitted, scales, checks } = text;
  const hasEstimates = result.whyUnknown === undefined;
  const hasFullSize = metrics.rows.some(({ fullSize }) => fullSize !== undefined);
  const hasValues = hasEstimates || hasFullSize;
  return (
    <>
      {hasValues && (
        <DataTable
          className="scaled-results"
          aria-label={metrics.title}
          columns={[
            "Metric",
            hasEstimates && "Scaled estimate",
            hasEstimates && "Error",
            hasFullSize && "Full-size run",
          ]}
        >
          {metrics.rows.map(({ name, value, error, reason, fullSize }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              {hasEstimates && <td>{unbroken(value)}</td>}
              {hasEstimates && (
                <td>
                  {unbroken(error)} {reason}
                </td>
              )}
              {fullSize !== undefined && <td>{unbroken(fullSize)}</td>}
            </tr>
          ))}
        </DataTable>
      )}
      <Details
        entries={[
          ["scales", scales],
          ["runs", `${result.runs}, each with its own seed`],
          ["checks", checks],
        ]}
      />
      {hasValues && claims.rows.length > 0 && (
        <DataTable
          className="scaled-results"
          caption={claims.title}
          columns={["Claim", "Scaled", hasFullSize && "Full-size run"]}
        >
          {claims.rows.map(({ name, verdict, fullSize }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                <VerdictMark verdict={verdict} />
              </td>
              {fullSize !== undefined && (
                <td>
                  <VerdictMark verdict={fullSize} />
                </td>
              )}
            </tr>
          ))}
        </DataTable>
      )}
      {omitted.rows.length > 0 && (
        <DataTable className="scaled-results" columns={[omitted.title, "Reason"]}>
          {omitted.rows.map(([name, reason]) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{reason.replaceAll("`", "")}</td>
            </tr>
          ))}
        </DataTable>
      )}
    </>
  );
}

function Refusal({ reasons }: { readonly reasons: readonly string[] }): ReactNode {
  return (
    <>
      <h2 className="experiment-result">This scenario cannot be scaled as requested.</h2>
      <div role="alert">
        {[...new Set(reasons)].map((reason) => (
          <p key={reason} className="experiment-lead">
            {reason}.
          </p>
        ))}
      </div>
      <p className="actions">
        <a href={docHash("scaling", "what-scales")}>What scales</a>
      </p>
    </>
  );
}
