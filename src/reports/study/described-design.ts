/** Says which design a report describes if it runs the scenario as written, and not the candidates of its study. */
import { formatList, InvalidInputError } from "../../base/index.ts";
import { studyJobs, type StudyPlan } from "../../experiments/index.ts";
import type { ReportContext } from "../context.ts";
import { escape } from "../document.ts";
import { runAll } from "../run-all.ts";

/** Returns the plan of the scenario's study, or undefined if it has no valid one. */
export async function studyPlanOf({ subject, host }: ReportContext): Promise<StudyPlan | undefined> {
  try {
    const [plan] = await runAll(
      host,
      studyJobs(subject.source),
      [{ kind: "plan", only: [] }],
      "Reading the scenario",
    );
    return plan as StudyPlan;
  } catch (error) {
    if (error instanceof InvalidInputError) return undefined;
    throw error;
  }
}

/**
 * Returns one Markdown block, or none without a study.
 *
 * @param subject - The start of the sentence, such as "This plan describes".
 */
export function describedDesign(plan: StudyPlan | undefined, subject: string): string[] {
  if (plan === undefined) return [];
  const same = plan.candidates.filter(({ isAsWritten }) => isAsWritten).map(({ name }) => name);
  const design =
    same.length === 0
      ? "none of the study's candidates"
      : `the design ${formatList(same.map((name) => `"${name}"`))}`;
  const decision =
    plan.decision === undefined || same.includes(plan.decision)
      ? ""
      : ` The chosen design, "${plan.decision}", can behave differently.`;
  const which = plan.candidates.length === 1 && same.length === 1 ? "" : ` which is ${design},`;
  return [
    escape(`${subject} the scenario as written,${which} without the study's quality scenarios.${decision}`),
  ];
}
