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
import { commandLine } from "../../views/experiments/command-line.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command, SettingList } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { formHash, parseScenarioRef } from "../../views/experiments/experiment-urls.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { visitRun } from "../../views/experiments/visit-run.ts";
import "./fuzz.css";

/** Wall-clock duration of a search, in seconds. */
const SEARCH_S = 60;

/** Fuzzes faults, operations, and seeds to find a run that violates one of the scenario's properties. */
export function FuzzPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseScenarioRef(of, query));
  const [round, setRound] = useState(Number(/(?:^|&)round=(\d{1,9})/.exec(query)?.[1] ?? 1));
  const hash = formHash("fuzz", urlParams, [["round", round === 1 ? undefined : String(round)]]);
  return (
    <ExperimentPage kind="fuzz" {...{ urlParams, hash }}>
      {(scenario) =>
        scenario.fuzzed.ok && (
          <Search
            scenario={scenario}
            target={scenario.fuzzed.value.target}
            seed={String(round)}
            onAgain={() => setRound(round + 1)}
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
  readonly onAgain: () => void;
}

/** Performs the same runs as `lightcone fuzz --keep-going`. */
function Search({ scenario: { from, engine }, target, seed, onAgain }: SearchProps): ReactNode {
  const experiment = useExperiment<{ readonly found?: FuzzResult }>(
    ["fuzz", from.source, seed],
    {},
    async (pool, onProgress) => {
      const fuzzer = new Fuzzer({ target, seed, keepsGoing: true });
      const options = { signal: pool.signal, onProgress: () => onProgress({ found: fuzzer.result() }) };
      await Promise.race([
        runExperiment(fuzzer, pool.executor(FUZZ_JOBS), options),
        new Promise((resolve) => setTimeout(resolve, SEARCH_S * 1_000)),
      ]);
    },
    { isOpenEnded: true },
  );
  const { phase, results, elapsedMs } = experiment;
  const { runs = 0, failures = [], unfinished } = results.found ?? {};
  const { requiredChecks, skippedChecks, workload } = target;
  const liveness = workload === undefined ? [] : ["operations succeed again after all faults end"];
  const flags = [["--seed", seed], ["--time-limit", `${SEARCH_S}s`], ["--keep-going"]] as const;
  return (
    <>
      <aside aria-label="What was run">
        <h2>Fuzz</h2>
        <ExperimentProgress
          {...{ experiment, runs }}
          expected={runs === 0 ? undefined : Math.round((runs * SEARCH_S * 1_000) / elapsedMs)}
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
        {results.found !== undefined && <CoverageStats found={results.found} />}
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
        <FailureList {...{ failures, engine }} />
      </main>
    </>
  );
}

/** Shows the fuzzer's coverage, which is needed to interpret a search that found no failures. */
function CoverageStats({
  found: { coverage, coincidences, states },
}: {
  readonly found: FuzzResult;
}): ReactNode {
  const faults = Object.entries(coverage.faults).sort(([, one], [, other]) => other - one);
  const stats = [
    ...faults.map(([kind, count]) => [kind, formatInteger(count)] as const),
    ["leader changes", formatInteger(coverage.leaders)] as const,
    ["operations", formatInteger(coverage.operations["invoke"] ?? 0)] as const,
    ["fault × message pairs", formatInteger(coincidences.length)] as const,
    ["distinct states", formatInteger(states.count)] as const,
  ];
  return <SettingList title="Coverage" entries={stats} />;
}

interface Props {
  readonly failures: readonly Failure[];
  readonly engine: string;
}

/** Lists each failure with its shrunk scenario. */
function FailureList({ failures, engine }: Props): ReactNode {
  return (
    <ol className="failure-list">
      {failures.map((failure) => (
        <li key={failure.properties.join()}>
          <h3>
            <VerdictMark verdict="invalid" /> {failure.properties.join(", ")}
          </h3>
          <p>{failure.why}</p>
          <pre className="mono">{formatScenarioYaml(failure.data)}</pre>
          <p className="actions">
            <OutlineButton
              onClick={() =>
                void failureHash(failure, engine).then((hash) =>
                  visitRun(hash, "The shrunk scenario of a failure that the fuzzer found."),
                )
              }
            >
              Open at {formatTime(failure.atUs)}
            </OutlineButton>
            <DownloadButton text={formatScenarioYaml(failure.data)} fileName="failure.yaml">
              Download the scenario
            </DownloadButton>
          </p>
        </li>
      ))}
    </ol>
  );
}

/** Returns a URL fragment that opens the failing run at the time of the violation. */
function failureHash({ data, atUs }: Failure, engine: string): Promise<string> {
  const { seed } = data;
  const text = formatScenarioYaml(data);
  const seedText = typeof seed === "string" || typeof seed === "number" ? String(seed) : "1";
  return generatedRunHash({ engine, file: "failure.yaml", text, seed: seedText }, atUs);
}
