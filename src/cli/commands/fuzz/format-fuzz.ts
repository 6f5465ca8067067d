import { pluralize, formatDuration, toPercent } from "../../../base/index.ts";
import {
  formatScenarioYaml,
  whyInconclusive,
  type Failure,
  type FuzzResult,
  type FuzzTarget,
} from "../../../experiments/index.ts";
import type { StopReason } from "../../cancellation.ts";
import { formatThousands } from "../../output/print.ts";

interface FuzzContext {
  readonly title: string;
  readonly seed: string;
  readonly judged: readonly string[];
  readonly spared: FuzzTarget["spared"];
  readonly ended: StopReason | undefined;
  readonly wallMs: number;
}

export function describeFuzz(result: FuzzResult, context: FuzzContext): string {
  const { title, seed, judged, spared, ended, wallMs } = context;
  const { runs, events, failures, unfinished } = result;
  const seconds = Math.round(wallMs / 100) / 10;
  const cut = ended === "interrupted" ? "; interrupted" : "";
  const inconclusive = whyInconclusive(result, judged);
  const nothingFound =
    ended === "interrupted"
      ? `Interrupted: no failure in the ${pluralize(runs, "run")} that finished, but the search is incomplete.`
      : "Nothing found.";
  return [
    title,
    "",
    `  ${pluralize(runs, "run")}, ${formatThousands(events)} events in ${seconds} s with the seed ${seed}${cut}`,
    ...describeCoverage(result),
    `  judged       ${judged.join(", ")}`,
    ...Object.entries(result.tried.undecided)
      .filter(([name]) => judged.includes(name))
      .map(([name, count]) => `  ${name} gave no verdict in ${pluralize(count, "run")}`),
    ...spared.map(([name, why]) => `  ${name} is not checked: ${why}`),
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

/** Formats the coverage of the search, which shows how much confidence to put in a search that found no failure. */
function describeCoverage({ tried, meetings, states }: FuzzResult): string[] {
  const { faults, leaders, operations } = tried;
  const counts = Object.entries(faults).sort(([, a], [, b]) => b - a);
  const { invoke = 0, ok = 0 } = operations;
  const late = states.count === 0 ? 0 : toPercent(states.late / states.count, 0);
  return [
    `  faults       ${counts.map(([kind, count]) => `${formatThousands(count)} ${kind}`).join(", ") || "none"}`,
    `  operations   ${formatThousands(invoke)}, of which ${formatThousands(ok)} succeeded`,
    ...(leaders === 0 ? [] : [`  leaders      ${formatThousands(leaders)}`]),
    `  coverage     ${pluralize(meetings.length, "pair")} of fault kind and message kind`,
    `  states       ${formatThousands(states.count)}, ${late}% of them first seen in the last ${pluralize(states.lateRuns, "run")}`,
  ];
}
