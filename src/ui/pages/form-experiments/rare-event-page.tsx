import { useState, type ReactNode } from "react";
import { formatInstant, formatPercent, ln } from "../../../base/index.ts";
import {
  formatRareHeadline,
  rareDetails,
  riskByPeriod,
  type RareResult,
} from "../../../experiments/index.ts";
import { generatedRunHash } from "../../run/worker-pool/run-source.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { CurveChart } from "../../views/charts/kit/curve-chart.tsx";
import { withLabels } from "./fields.ts";
import { Details, FormExperimentPage, type FormExperiment, type Inputs } from "./form-experiment.tsx";
import {
  parseRareOptions,
  rareEventCommand,
  rareEventFields,
  runRareEvent,
  type RareEventState,
} from "./run-rare-event.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { visitRun } from "../../views/experiments/visit-run.ts";

const RARE_EVENTS: FormExperiment = {
  kind: "rare-event",
  title: "Rare events",
  explanation:
    "Estimates the mean time until a gauge, such as a queue length, first reaches a threshold. Splitting (forward flux sampling) continues the runs that came closest, so the event can be far too rare for an ordinary run.",
  fieldsOf: rareEventFields,
  commandOf: ({ scenario, values }) => rareEventCommand(scenario.from.source, values),
  Outcome,
};

/** Estimates the mean time until a rare event, like `lightcone rare-event`. */
export function RareEventPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  return <FormExperimentPage experiment={RARE_EVENTS} {...{ of, query }} />;
}

function Outcome({ scenario, fields, values }: Inputs): ReactNode {
  const { source } = scenario.from;
  const { query, limits } = parseRareOptions(values);
  const experiment = useExperiment<RareEventState>(
    ["rare-event", source, query, limits],
    { runs: 0, expected: 1 },
    async (pool, onProgress) => {
      const error = await runRareEvent(pool, source, values, onProgress);
      return error && withLabels(error, fields);
    },
  );
  const { phase, results } = experiment;
  const { result, example, runs, expected } = results;
  const hasEstimate = result?.meanTimeS !== undefined;
  const { between, ...details } = result === undefined ? {} : rareDetails(result, { ...query, ...limits });
  const event = `${query.gauge} reaches ${query.threshold}`;
  const withoutEstimate = {
    running: `Estimating the time until ${event}…`,
    canceled: "Canceled before the first estimate.",
    failed: "The search could not run.",
    done: "Inconclusive.",
  };
  const path = result?.path;
  const open = async (text: string, { seed, reachedUs }: NonNullable<typeof path>): Promise<void> =>
    visitRun(
      await generatedRunHash({ engine: scenario.engine, file: "rare-event.yaml", text, seed }, reachedUs),
      `A run in which ${event} at ${formatInstant(reachedUs)}.`,
    );
  return (
    <>
      <h2 className="experiment-result">
        {hasEstimate ? formatRareHeadline(result, query) : withoutEstimate[phase]}
      </h2>
      {between !== undefined && (
        <p className="experiment-lead">
          The mean time is between {between}.{phase === "running" && " This is a preliminary estimate."}
        </p>
      )}
      {phase === "done" && result?.inconclusive !== undefined && (
        <p className="experiment-lead outcome">{withLabels(result.inconclusive, fields)}.</p>
      )}
      {phase !== "done" && <ExperimentProgress {...{ experiment, runs, expected }} unit="estimate" />}
      {result !== undefined && <Risk result={result} confidence={limits.confidence} />}
      <Details
        entries={Object.entries(details).flatMap(([label, text]) =>
          text === undefined ? [] : [[label, withLabels(text, fields)] as const],
        )}
      />
      {example !== undefined && path !== undefined && (
        <p className="actions">
          <OutlineButton onClick={() => void open(example, path)}>Open a run with the event</OutlineButton>
          <DownloadButton text={example} fileName="rare-event.yaml">
            Download that run's scenario
          </DownloadButton>
        </p>
      )}
    </>
  );
}

/** Plots the probability that the event occurs within a period. */
function Risk({
  result,
  confidence,
}: {
  readonly result: RareResult;
  readonly confidence: number;
}): ReactNode {
  const [chosen, setChosen] = useState(0);
  const risks = riskByPeriod(result);
  if (risks.length < 2) return null;
  const selected = Math.min(chosen, risks.length - 1);
  const logs = risks.map(({ periodS }) => ln(periodS / risks[0]!.periodS));
  const description = `Within ${risks[selected]!.period}: ${formatPercent(risks[selected]!.value, 1)}`;
  return (
    <CurveChart
      title="Probability of at least one event"
      note={`${description}. Band: ${formatPercent(confidence)} confidence interval. Assumes an exponentially distributed time.`}
      height={260}
      x={{
        title: "Period (log scale)",
        labels: risks.map(({ period }) => period),
        positions: logs.map((log) => log / logs.at(-1)!),
      }}
      series={[
        {
          label: "Probability",
          tone: "blue",
          values: risks.map(({ value }) => value),
          low: risks.map(({ low }) => low),
          high: risks.map(({ high }) => high),
        },
      ]}
      top={1}
      format={(value) => formatPercent(value, 0)}
      isContinuous
      onSelect={setChosen}
      {...{ selected, description }}
    />
  );
}
