import type { ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import type {
  ConvergenceReport,
  ReportedElement,
  ElementsSummary,
  ReportedOperation,
} from "../../../checkers/report/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { formatOperationLines } from "./operation-labels.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Maximum number of items listed individually. */
const MAX_LISTED = 12;

/**
 * For a set workload, summarizes what happened to the added elements and lists where the anomalous ones were observed.
 */
export function Elements({ elements: report }: { readonly elements: ElementsSummary }): ReactNode {
  const counts = [
    [report.stable, "stable"],
    [report.lost, "lost"],
    [report.unexpected, "unexpected"],
    [report.duplicated, "duplicated"],
    [report.reappeared, "resurrected"],
    [report.stale, "stale"],
    [report.neverRead, "never read"],
  ] as const;
  const countLabels = counts
    .filter(([count]) => count > 0)
    .map(([count, label]) => `${formatInteger(count)} ${label}`);
  const anomalous = report.elements.slice(0, MAX_LISTED);
  const hidden = report.elements.length - anomalous.length;
  const uniqueKey = createUniqueKeys();
  return (
    <section>
      <h3>Elements</h3>
      <p>
        {pluralize(report.attempted, "element")} added: {countLabels.join(", ")}.
      </p>
      <ul>
        {anomalous.map((element) => (
          <li key={uniqueKey(`${element.key} ${element.text}`)}>
            <strong>{element.key === undefined ? element.text : `${element.key}: ${element.text}`}</strong>{" "}
            {formatElementOutcome(element)} <span className="quiet">{formatLocations(element)}</span>
          </li>
        ))}
      </ul>
      {hidden > 0 && <p className="quiet">and {hidden} more</p>}
    </section>
  );
}

function formatElementOutcome({ outcome, duplicated, reappeared, isStale }: ReportedElement): string {
  if (outcome === "lost" || outcome === "unexpected") return outcome;
  if (duplicated !== undefined) return "duplicated";
  if (reappeared !== undefined) return "resurrected";
  return isStale ? "stale" : "never read";
}

function formatLocations({ add, firstRead, lastRead, lastMissing }: ReportedElement): string {
  const locations: readonly (readonly [string, ReportedOperation | undefined])[] = [
    ["added", add],
    ["first read", firstRead],
    ["last read", lastRead === undefined || lastRead.index === firstRead?.index ? undefined : lastRead],
    ["missing", lastMissing],
  ];
  return locations
    .flatMap(([label, one]) => (one === undefined ? [] : [`${label} in ${formatOperationLines(one)}`]))
    .join(", ");
}

/** Shows whether the final reads of all processes agree. */
export function Convergence({ convergence }: { readonly convergence: ConvergenceReport }): ReactNode {
  const { keys, agreeing, disagreements } = convergence;
  return (
    <section>
      <h3>Last reads</h3>
      <p>
        {keys === agreeing
          ? "All processes read the same values after the last write."
          : keys === 1
            ? "After the last write processes read different values."
            : `After the last write processes read different values of ${formatInteger(keys - agreeing)} of ${formatInteger(keys)} keys.`}
      </p>
      <ul>
        {disagreements.slice(0, MAX_LISTED).map(({ key, results }) => (
          <li key={key ?? ""}>
            {key !== undefined && <strong>{key} </strong>}
            {results.map(({ text, reads }) => `${text} to ${reads[0]!.caller}`).join(", ")}
          </li>
        ))}
      </ul>
    </section>
  );
}
