import { useEffect, useRef, useState, type ReactNode } from "react";
import { formatInputError, formatTime, pluralize, shellQuote } from "../../../base/index.ts";
import {
  formatScenarioYaml,
  FUZZ_JOBS,
  Fuzzer,
  runExperiment,
  type Failure,
  type FuzzedScenario,
  type FuzzResult,
  type FuzzTarget,
} from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { ExperimentHeader } from "../../views/experiments/experiment-header.tsx";
import { useSweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { goTo } from "../../shared/navigation/url.ts";
import { fuzzHash, parseScenarioRef } from "../../views/experiments/experiment-urls.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { startWorkerPool } from "../../run/worker-pool/worker-pool.ts";
import {
  generatedRunHash,
  loadRunSource,
  type RunSource,
  type ScenarioRef,
} from "../../run/worker-pool/run-source.ts";
import "../threshold/threshold.css";
import "./fuzz.css";

/** Fuzzes faults, operations, and seeds to find a run that violates one of the scenario's properties. */
export function FuzzPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseScenarioRef(of, query));
  const search = useFailures(urlParams);
  const { document, found, phase, error } = search;
  const hasNoProperties = document !== undefined && checkedProperties(document.target).length === 0;
  const scenario = useSweepScenario(urlParams);
  const header = (
    <ExperimentHeader kind="fuzz" hash={fuzzHash(urlParams)} urlParams={urlParams} document={scenario} />
  );
  if (phase === "failed")
    return (
      <>
        {header}
        <main className="threshold-error">
          <p className="threshold-result">There is nothing to fuzz.</p>
          <p role="alert">{error}</p>
        </main>
      </>
    );
  return (
    <>
      {header}
      <div className="threshold-page">
        <aside className="threshold-facts" aria-label="Fuzzing details">
          <SearchDetails search={search} seed={String(search.round)} />
        </aside>
        <main>
          <h2 className="threshold-result">
            {hasNoProperties ? "This scenario has no checks that could fail." : formatHeadline(search)}
          </h2>
          {!hasNoProperties && <Progress search={search} />}
          {document !== undefined && (
            <FailureList failures={found?.failures ?? []} engine={document.engine} />
          )}
        </main>
      </div>
    </>
  );
}

function formatHeadline({ phase, found }: FailureSearch): string {
  const failures = found?.failures.length ?? 0;
  if (failures > 0) return failures === 1 ? "Found a failure." : `Found ${failures} failures.`;
  if (found?.unfinished !== undefined) return "Found a failure. Shrinking its scenario…";
  return phase === "running" ? "No failures found yet." : "No failures found.";
}

function Progress({ search }: { readonly search: ReturnType<typeof useFailures> }): ReactNode {
  const { phase, found, elapsedMs, stop, searchAgain } = search;
  const runs = pluralize(found?.runs ?? 0, "run");
  if (phase === "running")
    return (
      <p className="threshold-progress actions">
        <progress max={SEARCH_MS} value={elapsedMs} aria-label="Time searched" />
        {runs}, {Math.max(0, Math.ceil((SEARCH_MS - elapsedMs) / 1_000))} s left
        <button type="button" className="textual" onClick={stop}>
          Stop
        </button>
      </p>
    );
  return (
    <p className="threshold-progress actions">
      {runs} in {Math.round(elapsedMs / 1_000)} s
      <button type="button" className="textual" onClick={searchAgain}>
        Try another seed
      </button>
    </p>
  );
}

function SearchDetails({
  search,
  seed,
}: {
  readonly search: FailureSearch;
  readonly seed: string;
}): ReactNode {
  const { from, document, found } = search;
  if (from === undefined || document === undefined) return <p className="quiet">Reading the scenario…</p>;
  const { skippedChecks } = document.target;
  const properties = checkedProperties(document.target);
  const settings = from.source.set
    .map(([path, value]) => ` --set ${shellQuote(`${path}=${value}`)}`)
    .join("");
  const command = `npx lightcone fuzz ${shellQuote(from.source.file)}${settings} --seed ${seed} --time-limit 60s --keep-going`;
  return (
    <>
      <h2>Fuzz</h2>
      {properties.length > 0 && <h3>Checked in every run</h3>}
      <ul>
        {properties.map((name) => (
          <li key={name}>{name}</li>
        ))}
      </ul>
      {skippedChecks.length > 0 && <h3>Not checked</h3>}
      <ul>
        {skippedChecks.map(([name, why]) => (
          <li key={name}>
            {name}: {why}
          </li>
        ))}
      </ul>
      {found !== undefined && <CoverageStats found={found} />}
      <h3>Same search from a terminal</h3>
      <pre className="mono">{command.replaceAll(" --", " \\\n  --")}</pre>
      <CopyButton text={command} itemName="command" />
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
  return (
    <>
      <h3>Coverage</h3>
      <dl>
        {stats.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </>
  );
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
            <button
              type="button"
              className="outline"
              onClick={() => void failureHash(failure, engine).then(goTo)}
            >
              Open at {formatTime(failure.atUs)}
            </button>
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

/** Wall-clock duration of a search. */
const SEARCH_MS = 60_000;

interface FailureSearch {
  readonly phase: "running" | "done" | "failed";
  readonly from?: RunSource;
  readonly document?: FuzzedScenario;
  readonly found?: FuzzResult;
  /** Elapsed wall-clock time. */
  readonly elapsedMs: number;
  readonly error?: string;
}

const INITIAL_SEARCH: FailureSearch = { phase: "running", elapsedMs: 0 };

/** The last search. It is cached so that the results are still there when the user leaves the page and returns. */
let cachedSearch: { readonly of: string; readonly round: number; readonly search: FailureSearch } | undefined;

interface Failures extends FailureSearch {
  /** Sequence number of the search, also used as its seed. */
  readonly round: number;
  readonly stop: () => void;
  /** Starts the next search. */
  readonly searchAgain: () => void;
}

/** Lists the properties that the fuzzer checks in every run, for display. */
function checkedProperties({ requiredChecks, workload }: FuzzTarget): readonly string[] {
  return workload === undefined
    ? requiredChecks
    : [...requiredChecks, "operations succeed again after all faults end"];
}

/** Fuzzes the scenario identified by the URL for one minute, with the same runs as `lightcone fuzz --keep-going`. */
function useFailures(urlParams: ScenarioRef): Failures {
  const of = JSON.stringify(urlParams);
  const [cached] = useState(() => (cachedSearch?.of === of ? cachedSearch : undefined));
  const [round, setRound] = useState(cached?.round ?? 1);
  const [search, setSearch] = useState(cached?.search ?? INITIAL_SEARCH);
  const stop = useRef<() => void>(() => undefined);
  useEffect(() => {
    if (search.found !== undefined && search.phase !== "failed")
      cachedSearch = { of, round, search: { ...search, phase: "done" } };
  }, [of, round, search]);
  useEffect(() => {
    if (round === cached?.round) return;
    const pool = startWorkerPool();
    const startMs = performance.now();
    let isStopped = false;
    const update = (patch: Partial<FailureSearch>): void => {
      if (!isStopped)
        setSearch((before) => ({ ...before, ...patch, elapsedMs: performance.now() - startMs }));
    };
    const end = (phase: FailureSearch["phase"], error?: string): void => {
      update({ phase, ...(error === undefined ? {} : { error }) });
      isStopped = true;
      clearInterval(progressTimer);
      pool.stop();
    };
    const progressTimer = setInterval(() => {
      if (performance.now() - startMs > SEARCH_MS) end("done");
      else update({});
    }, 500);
    stop.current = () => end("done");
    const run = async (): Promise<void> => {
      const from = await loadRunSource(urlParams);
      if (!from.ok) throw new Error(from.error);
      update({ from: from.value });
      const read = await pool.call((api) => api.readFuzzTarget(from.value.source));
      if (!read.ok) throw new Error(read.error.map(formatInputError).join("\n"));
      update({ document: read.value });
      if (checkedProperties(read.value.target).length === 0) return end("done");
      const fuzzer = new Fuzzer({ target: read.value.target, seed: String(round), keepsGoing: true });
      await runExperiment(fuzzer, pool.executor(FUZZ_JOBS), {
        signal: pool.signal,
        onProgress: () => update({ found: fuzzer.result() }),
      });
    };
    run().catch((error: unknown) => end("failed", error instanceof Error ? error.message : String(error)));
    return () => end("done");
    // The URL is not a dependency, because the page is remounted whenever the URL changes.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [round]);
  const searchAgain = (): void => {
    setSearch(INITIAL_SEARCH);
    setRound(round + 1);
  };
  return { ...search, round, stop: () => stop.current(), searchAgain };
}
