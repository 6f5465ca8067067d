import { useId, useState, type ReactNode } from "react";
import { shellQuote } from "../../../../base/index.ts";
import { constantSettings, rankFactors } from "../../../../experiments/index.ts";
import { CopyButton } from "../../../shared/components/copy-button.tsx";
import type { Settings } from "../../../shared/navigation/route.ts";
import { RunLength } from "../form/run-length.tsx";
import type { SweepUrl } from "../../../views/experiments/sweep-url.ts";
import type { SweepScenario } from "../use-sweep-scenario.ts";
import { useExperiment } from "../use-experiment.ts";
import { Warnings } from "../warnings.tsx";
import { ExperimentProgress } from "../experiment-progress.tsx";
import { Effects } from "./effects.tsx";
import { toFactorTexts } from "./factor-text.ts";
import {
  runSensitivityAnalysis,
  INITIAL_SENSITIVITY_STATE,
  SOBOL_SAMPLES,
  MORRIS_TRAJECTORIES,
} from "./run-sensitivity.ts";

interface Props {
  readonly document: SweepScenario;
  readonly urlParams: SweepUrl;
  /** Opens the form with these parameters to vary. */
  readonly onVary: (vary: Settings) => void;
}

/** Number of top-ranked parameters suggested for a sweep. Two are easy to chart. */
const SUGGESTED_PARAM_COUNT = 2;

/** Ranks parameters by their effect on each metric, for when a full sweep would take too long. */
export function SensitivityView(props: Props): ReactNode {
  const [effort, setEffort] = useState(1);
  const [shown, setShown] = useState(props.urlParams.show);
  return (
    <Analysis
      key={effort}
      {...props}
      {...{ effort, shown }}
      onShow={setShown}
      onMore={() => setEffort(4 * effort)}
    />
  );
}

interface AnalysisProps extends Props {
  /** Multiplier for the number of runs. */
  readonly effort: number;
  readonly shown: string | undefined;
  readonly onShow: (metric: string) => void;
  readonly onMore: () => void;
}

function Analysis({ document, urlParams, onVary, effort, shown, onShow, onMore }: AnalysisProps): ReactNode {
  const id = useId();
  const { vary, metrics = [] } = urlParams;
  const { source } = document.from;
  const experiment = useExperiment(INITIAL_SENSITIVITY_STATE, (pool, onProgress) =>
    runSensitivityAnalysis(pool, source, vary, metrics, effort, onProgress),
  );
  const { result, factors, units } = experiment.results;
  const names = Object.keys(result?.metrics ?? {});
  const metric = names.find((name) => name === shown) ?? names[0];
  const top =
    result === undefined || metric === undefined
      ? []
      : rankFactors(factors, result, metric, String)
          .slice(0, SUGGESTED_PARAM_COUNT)
          .flatMap(({ name }) => vary.filter(([other]) => other === name));
  return (
    <>
      <aside aria-label="What was run">
        <h2>{document.title}</h2>
        <h3>Varied together</h3>
        <dl>
          {toFactorTexts(vary).map(([name, text]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{text}</dd>
            </div>
          ))}
        </dl>
        <RunLength {...{ document, vary }} />
        <ExperimentProgress experiment={experiment} />
        <p className="sweep-actions">
          <button type="button" className="outline" onClick={() => onVary(vary)}>
            Change
          </button>
        </p>
        <Command {...{ document, urlParams, effort }} />
      </aside>
      <main>
        <Warnings warnings={experiment.results.warnings} />
        {result === undefined || metric === undefined ? (
          <p className="sweep-empty">
            Morris screening changes one setting at a time, from many base points. Sobol indices then divide
            the variance among the settings and their interactions.
          </p>
        ) : (
          <>
            <p className="sweep-choice">
              <label htmlFor={id}>What changes</label>
              <select id={id} value={metric} onChange={(event) => onShow(event.currentTarget.value)}>
                {names.map((name) => (
                  <option key={name}>{name}</option>
                ))}
              </select>
            </p>
            <Effects {...{ factors, result, metric, units }} />
            <p className="sweep-actions">
              <button type="button" className="outline" onClick={() => onVary(top)}>
                Sweep {top.map(([name]) => name).join(" and ")}
              </button>
              {experiment.phase === "done" && (
                <button type="button" className="outline" onClick={onMore}>
                  Repeat with 4 × the runs
                </button>
              )}
            </p>
          </>
        )}
      </main>
    </>
  );
}

function Command({
  document,
  urlParams,
  effort,
}: Pick<AnalysisProps, "document" | "urlParams" | "effort">): ReactNode {
  const { file, set } = document.from.source;
  const { vary, metrics = [] } = urlParams;
  const command = [
    `npx lightcone sensitivity ${shellQuote(file)}`,
    ...constantSettings(
      set,
      document.params,
      vary.map(([name]) => name),
    ).map(([path, value]) => `--set ${shellQuote(`${path}=${value}`)}`),
    ...toFactorTexts(vary).map(([name, text]) => `--vary ${shellQuote(`${name}=${text}`)}`),
    ...metrics.map((metric) => `--metric ${shellQuote(metric)}`),
    `--trajectories ${MORRIS_TRAJECTORIES * effort} --samples ${SOBOL_SAMPLES * effort}`,
  ].join(" ");
  return (
    <>
      <h3>Same result from a terminal</h3>
      <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
      <CopyButton text={command} itemName="command" />
    </>
  );
}
