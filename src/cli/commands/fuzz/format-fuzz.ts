import { pluralize, formatDuration, toPercent } from "../../../base/index.ts";
import {
  formatScenarioYaml,
  whyInconclusive,
  type Failure,
  type FuzzResult,
  type FuzzTarget,
} from "../../../experiments/index.ts";
import { STOP_REASON_TEXT, type StopReason } from "../../cancellation.ts";
import { formatThousands } from "../../output/print.ts";
import { formatField } from "../../output/format-table.ts";
import { formatWallTime } from "../../../session/index.ts";

interface FuzzContext {
  readonly title: string;
  readonly seed: string;
  readonly checked: readonly string[];
  readonly skippedChecks: FuzzTarget["skippedChecks"];
  readonly ended: StopReason | undefined;
  readonly wallMs: number;
}

export function describeFuzz(result: FuzzResult, context: FuzzContext): string {
  const { title, seed, checked, skippedChecks, ended, wallMs } = context;
  const { runs, events, failures, unfinished } = result;
  const isStoppedEarly = ended !== undefined && ended !== "time";
  const stopNote = isStoppedEarly ? `; ${ended === "interrupted" ? ended : STOP_REASON_TEXT[ended]}` : "";
  const inconclusive = whyInconclusive(result, checked);
  const nothingFound = isStoppedEarly
    ? `Interrupted: no failure in the ${pluralize(runs, "run")} that finished, but the search is incomplete.`
    : "Nothing found.";
  return [
    title,
    "",
    `  ${pluralize(runs, "run")}, ${formatThousands(events)} events in ${formatWallTime(wallMs)} with the seed ${seed}${stopNote}`,
    ...describeCoverage(result),
    formatField("checked", checked.join(", ")),
    ...Object.entries(result.coverage.undecided)
      .filter(([name]) => checked.includes(name))
      .map(([name, count]) => `  ${name} gave no verdict in ${pluralize(count, "run")}`),
    ...skippedChecks.map(([name, why]) => `  ${name} is not checked: ${why}`),
    ...failures.flatMap(describeFailure),
    ...(unfinished === undefined
      ? []
      : describeFailure({ ...unfinished, properties: [unfinished.property], isSmallest: false })),
    ...(failures.length === 0 && unfinished === undefined
      ? ["", inconclusive === undefined ? nothingFound : `Inconclusive: ${inconclusive}.`]
      : []),
  ].join("\n");
}

export function describeFailure({ properties, why, atUs, data, isSmallest }: Failure): string[] {
  return [
    "",
    `✗ ${properties.join(", ")} at ${formatDuration(atUs)}: ${why}`,
    ...(isSmallest ? [] : ["  Shrinking did not finish, so a smaller scenario may also fail."]),
    "",
    formatScenarioYaml(data).trimEnd(),
  ];
}

/** Formats the coverage of the search, which helps the user decide how far to trust a search that found no failure. */
function describeCoverage({ coverage, coincidences, states }: FuzzResult): string[] {
  const { faults, leaders, operations } = coverage;
  const counts = Object.entries(faults).sort(([, a], [, b]) => b - a);
  const { invoke = 0, ok = 0 } = operations;
  const recentPercent = states.count === 0 ? 0 : toPercent(states.recent / states.count, 0);
  return [
    formatField(
      "faults",
      counts.map(([kind, count]) => `${formatThousands(count)} ${kind}`).join(", ") || "none",
    ),
    formatField("operations", `${formatThousands(invoke)}, of which ${formatThousands(ok)} succeeded`),
    ...(leaders === 0 ? [] : [formatField("leaders", formatThousands(leaders))]),
    formatField("coverage", `${pluralize(coincidences.length, "pair")} of fault kind and message kind`),
    formatField(
      "states",
      `${formatThousands(states.count)}, ${recentPercent}% of them first seen in the last ${pluralize(states.recentRuns, "run")}`,
    ),
  ];
}
