/** Describes the result of model checking, for the CLI and the web app. */
import { pluralize } from "../../base/index.ts";
import type { InterleavingCount } from "./check-model.ts";
import type { ModelCheckEnd, ModelCheckResult, Property } from "./model-checker.ts";

export const MODEL_CHECK_ENDS: Readonly<Record<ModelCheckEnd, string>> = {
  complete: "all states within the bounds were explored",
  violation: "the search stopped at the first violation",
  states: "the state limit was reached",
  memory: "the memory limit was reached",
  time: "the time limit was reached",
  interrupted: "the search was interrupted",
};

/** Returns the name of an invariant, or a condition with its kind, such as `always leader <= 1`. */
export function formatPropertyName({ kind, name }: Property): string {
  return kind === "invariant" ? name : `${kind} ${name}`;
}

/** States the result in one sentence. */
export function formatModelCheckHeadline({ properties, states, ended }: ModelCheckResult): string {
  const violated = properties.find(({ finding }) => finding === "violated");
  if (violated !== undefined)
    return `“${formatPropertyName(violated)}” is violated${violated.steps === undefined ? "" : ` after ${pluralize(violated.steps, "step")}`}.`;
  if (properties.length === 0) return "There is no property to check.";
  const count = pluralize(states, "state");
  if (ended !== "complete") return `Inconclusive: no violation in the first ${count}.`;
  const undecided = properties.filter(({ finding }) => finding === "unknown").length;
  return undecided === 0
    ? `Every property holds within the bounds (${count}).`
    : `No violation in ${count}, but ${pluralize(undecided, "property is", "properties are")} undecided.`;
}

/** Lists what the search did not cover, each with a label. */
export function modelCheckCaveats({
  reachedBounds,
  randomizedNodes,
  ignored,
}: ModelCheckResult): [label: string, text: string][] {
  const caveats: [string, string][] = [];
  if (reachedBounds.length > 0)
    caveats.push(["bounds met", `${reachedBounds.join(", ")}: higher bounds would reach more states`]);
  for (const name of randomizedNodes)
    caveats.push(["randomness", `${name} makes random choices; only one choice was explored`]);
  if (ignored.length > 0) caveats.push(["ignored", `${ignored.join(", ")} (for runs only)`]);
  return caveats;
}

export function formatInterleavingCount({ interleavings, why }: InterleavingCount): string {
  return interleavings === null
    ? `The number of interleavings is unknown: ${why!}`
    : `${pluralize(interleavings, "interleaving")} of the events at each node, within the bounds of \`modelCheck\`. Operations and timers that change nothing, such as local reads, are not counted.`;
}
