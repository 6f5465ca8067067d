import { useState, type ReactNode } from "react";
import { formatTime, pluralize } from "../../../base/index.ts";
import {
  formatScenarioYaml,
  FUZZ_JOBS,
  Fuzzer,
  runExperiment,
  type Failure,
  type FuzzResult,
  type FuzzTarget,
} from "../../../experiments/index.ts";
import { generatedRunHash } from "../../run/worker-pool/run-source.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatInteger } from "../../shared/format/time.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import type { Settings } from "../../shared/navigation/route.ts";
import { commandLine, type Flag } from "../../views/experiments/command-line.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command, SettingList } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { countIn, formHash, parseScenarioRef } from "../../views/experiments/experiment-urls.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { visitRun } from "../../views/experiments/visit-run.ts";
import "./fuzz.css";

/** Wall-clock duration of a search, in seconds. */
const SEARCH_S = 60;

/** Fuzzes faults, operations, and seeds to find a run that violates one of the scenario's properties. */
export function FuzzPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseScenarioRef(of, query));
  const [plan, setPlan] = useState(() => ({
    round: countIn(query, "round") ?? 1,
    maxRuns: countIn(query, "runs"),
  }));
  const { round, maxRuns } = plan;
  const hash = formHash("fuzz", urlParams, [
    ["round", round === 1 ? undefined : String(round)],
    ["runs", maxRuns?.toString()],
  ]);
  return (
    <ExperimentPage kind="fuzz" {...{ urlParams, hash }}>
      {(scenario) =>
        scenario.fuzzed.ok && (
          <Search
            {...{ scenario, maxRuns }}
            target={scenario.fuzzed.value.target}
            seed={String(round)}
            onAgain={() => setPlan({ round: round + 1, maxRuns })}
          />
        )
      }
    </ExperimentPage>
  );
}

interface SearchProps {
  readonly scenario: SweepScenario;
  readonly target: FuzzTarget;
  readonly seed: string;
  /** Ends the search after this many runs, so that its result does not depend on the speed of the machine. */
  readonly maxRuns: number | undefined;
  readonly onAgain: () => void;
}

/** Performs the same runs as `lightcone fuzz --keep-going`. */
function Search({ scenario: { from, engine }, target, seed, maxRuns, onAgain }: SearchProps): ReactNode {
  const experiment = useExperiment<{ readonly found?: FuzzResult }>(
    ["fuzz", from.source, seed, maxRuns],
    {},
    async (pool, onProgress) => {
      const fuzzer = new Fuzzer({ target, seed, keepsGoing: true, runs: maxRuns ?? Infinity });
      const options = { signal: pool.signal, onProgress: () => onProgress({ found: fuzzer.result() }) };
      await Promise.race([
        runExperiment(fuzzer, pool.executor(FUZZ_JOBS), options),
        new Promise((resolve) => maxRuns ?? setTimeout(resolve, SEARCH_S * 1_000)),
      ]);
    },
    { isOpenEnded: true },
  );
  const { phase, results, elapsedMs } = experiment;
  const { runs = 0, failures = [], unfinished } = results.found ?? {};
  const { requiredChecks, skippedChecks, workload } = target;
  const liveness = workload === undefined ? [] : ["operations succeed again after all faults end"];
  const limit: Flag =
    maxRuns === undefined ? ["--time-limit", `${SEARCH_S}s`] : ["--max-runs", String(maxRuns)];
  const flags = [["--seed", seed], limit, ["--keep-going"]] as const;
  return (
    <>
      <aside aria-label="What was run">
        <h2>Fuzz</h2>
        <ExperimentProgress
          {...{ experiment, runs }}
          expected={maxRuns ?? (runs === 0 ? undefined : Math.round((runs * SEARCH_S * 1_000) / elapsedMs))}
        />
        {phase === "done" && (
          <p className="actions">
            <OutlineButton onClick={onAgain}>Try another seed</OutlineButton>
          </p>
        )}
        <h3>Checked in every run</h3>
        <ul>
          {[...requiredChecks, ...liveness].map((name) => (
            <li key={name}>{name}</li>
          ))}
        </ul>
        <SettingList title="Not checked" entries={skippedChecks} />
        {results.found !== undefined && <SettingList title="Coverage" entries={coverageOf(results.found)} />}
        <Command from={from} command={commandLine("fuzz", from.source, flags)} />
      </aside>
      <main>
        <h2 className="experiment-result">
          {failures.length > 0
            ? `Found ${pluralize(failures.length, "failure")}.`
            : unfinished === undefined
              ? `No failures found${phase === "running" ? " yet" : ""}.`
              : `Found a failure. ${phase === "running" ? "Shrinking its scenario…" : "The search ended before it was shrunk."}`}
        </h2>
        <ol className="failure-list">
          {failures.map((failure) => (
            <FailureItem key={failure.properties.join()} {...{ failure, engine }} />
          ))}
        </ol>
      </main>
    </>
  );
}

/** Lists the fuzzer's coverage, which is needed to interpret a search that found no failures. */
function coverageOf({ coverage, coincidences, states }: FuzzResult): Settings {
  return Object.entries({
    ...Object.fromEntries(Object.entries(coverage.faults).sort(([, one], [, other]) => other - one)),
    "leader changes": coverage.leaders,
    operations: coverage.operations["invoke"] ?? 0,
    "fault × message pairs": coincidences.length,
    "distinct states": states.count,
  }).map(([name, count]) => [name, formatInteger(count)]);
}

/** Shows a failure with its shrunk scenario, which opens at the time of the violation. */
function FailureItem({ failure, engine }: { readonly failure: Failure; readonly engine: string }): ReactNode {
  const { properties, why, data, atUs } = failure;
  const [file, text] = ["failure.yaml", formatScenarioYaml(data)];
  const seed = String((data["seed"] as string | number | undefined) ?? 1);
  const open = async (): Promise<void> =>
    visitRun(
      await generatedRunHash({ engine, file, text, seed }, atUs),
      "The shrunk scenario of a failure that the fuzzer found.",
    );
  return (
    <li>
      <h3 className="row strong">
        <VerdictMark verdict="invalid" /> {properties.join(", ")}
      </h3>
      <p>{why}</p>
      <pre className="mono">{text}</pre>
      <p className="actions">
        <OutlineButton onClick={() => void open()}>Open at {formatTime(atUs)}</OutlineButton>
        <DownloadButton text={text} fileName={file}>
          Download the scenario
        </DownloadButton>
      </p>
    </li>
  );
}
