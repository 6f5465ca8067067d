import { pluralize } from "../../../base/index.ts";
import type { ModelCheckEnd, ModelCheckResult, Property } from "../../../experiments/index.ts";
import type { Scenario } from "../../../scenario/index.ts";
import { formatThousands } from "../../output/print.ts";

interface FormatContext {
  readonly wallMs: number;
  readonly counterExample: string | undefined;
  readonly out: string | undefined;
}

const END_REASONS: Readonly<Record<ModelCheckEnd, string>> = {
  complete: "all states within the bounds were explored",
  violation: "the search stopped at the first violation",
  states: "the state limit was reached (--max-states)",
  memory: "the memory limit was reached (run.limits.memory)",
  time: "the time limit was reached (--time-limit)",
  interrupted: "the search was interrupted",
};

/** Formats a model-checking result for the terminal. */
export function describeModelCheck(
  { title }: Scenario,
  result: ModelCheckResult,
  { wallMs, counterExample, out }: FormatContext,
): string {
  const { states, transitions, depth, bytes, ended, reached, properties, lucky, ignored } = result;
  const perSecond = formatThousands((1_000 * states) / Math.max(1, wallMs));
  return [
    title,
    "",
    `  states       ${formatThousands(states)}, ${perSecond} per second, ${formatThousands(bytes / states)} bytes each`,
    `  transitions  ${formatThousands(transitions)}`,
    `  depth        ${depth}`,
    `  ended        ${END_REASONS[ended]}`,
    ...(reached.length === 0
      ? []
      : [`  bounds met   ${reached.join(", ")}: higher bounds would reach more states`]),
    ...lucky.map((name) => `  randomness   ${name} makes random choices; only one choice was explored`),
    ...(ignored.length === 0 ? [] : [`  ignored      ${ignored.join(", ")} (for runs only)`]),
    "",
    ...(properties.length === 0 ? ["  There is no property to check."] : properties.map(describeProperty)),
    ...describeCounterExample(counterExample, out),
  ].join("\n");
}

function describeProperty({ kind, name, finding, why, steps }: Property): string {
  const mark = { holds: "✓ holds   ", violated: "✗ violated", unknown: "? unknown " }[finding];
  const after = steps === undefined ? "" : `, after ${pluralize(steps, "step")}`;
  return `  ${mark}  ${kind === "invariant" ? "" : `${kind} `}${name}${why === undefined ? "" : `: ${why}`}${after}`;
}

function describeCounterExample(text: string | undefined, out: string | undefined): string[] {
  if (text === undefined)
    return out === undefined ? [] : ["", `There is no counterexample, so ${out} was not written.`];
  if (out !== undefined) return ["", `The counterexample is a scenario: lightcone run ${out}`];
  return ["", "The counterexample, as a scenario (--out writes it to a file):", "", text.trimEnd()];
}
