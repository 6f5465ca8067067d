import { useState, type ReactNode } from "react";
import { pluralize, shellQuote } from "../../../base/index.ts";
import type { FuzzResult } from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { PageHead } from "../../views/header/page-head.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { goTo } from "../../shared/navigation/url.ts";
import { parseFuzzUrl } from "../../views/experiments/fuzz-url.ts";
import { FailureList } from "./failure-list.tsx";
import { checkedProperties, SEARCH_MS, useFailures, type FailureSearch } from "./use-fuzz.ts";
import "../threshold/threshold.css";
import "./fuzz.css";

/** Fuzzes faults, operations, and seeds to find a run that violates one of the scenario's properties. */
export function FuzzPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseFuzzUrl(of, query));
  const search = useFailures(urlParams);
  const { document, found, phase, error } = search;
  const hasNoProperties = document !== undefined && checkedProperties(document.target).length === 0;
  if (phase === "failed")
    return (
      <>
        <PageHead title="Fuzzing" />
        <main className="threshold-error">
          <p className="threshold-result">There is nothing to fuzz.</p>
          <p role="alert">{error}</p>
        </main>
      </>
    );
  return (
    <>
      <PageHead title="Fuzzing" />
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
      <p className="threshold-progress">
        <progress max={SEARCH_MS} value={elapsedMs} aria-label="Time searched" />
        {runs}, {Math.max(0, Math.ceil((SEARCH_MS - elapsedMs) / 1_000))} s left
        <button type="button" className="textual" onClick={stop}>
          Stop
        </button>
      </p>
    );
  return (
    <p className="threshold-progress">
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
      <h2>
        <button type="button" className="textual" onClick={() => void from.hashOf([]).then(goTo)}>
          {document.title}
        </button>
      </h2>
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
