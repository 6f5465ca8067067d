/** Selects the design that a report describes if it does not compare the candidates of the scenario's study. */
import { formatList, InvalidInputError } from "../../base/index.ts";
import { decisionSettingsOf, studyJobs, type StudyPlan } from "../../experiments/index.ts";
import type { ReportContext } from "../context.ts";
import { escape } from "../document.ts";
import { runAll } from "../run-all.ts";

/** Returns a context whose runs and links have the settings of the study's decision, if there is one. */
export async function withDecision(asWritten: ReportContext): Promise<ReportContext> {
  const plan = await studyPlanOf(asWritten);
  if (plan === undefined) return asWritten;
  const { subject, doc } = asWritten;
  const set = decisionSettingsOf(plan);
  return {
    ...asWritten,
    subject: { ...subject, source: { ...subject.source, set: [...subject.source.set, ...set] } },
    doc: doc.withSettings(set),
    study: { plan, asWritten },
  };
}

/**
 * Returns the plan of the scenario's study. Returns undefined if there is no study, if this is one of its runs, or if
 * it conflicts only with `--set`. Those errors have no position in the file.
 *
 * @throws InvalidInputError if the study is invalid.
 */
async function studyPlanOf({ subject, host }: ReportContext): Promise<StudyPlan | undefined> {
  try {
    const [plan] = await runAll(
      host,
      studyJobs(subject.source),
      [{ kind: "plan", only: [] }],
      "Reading the scenario",
    );
    return plan as StudyPlan;
  } catch (error) {
    if (error instanceof InvalidInputError && error.errors.every(({ line }) => line === 0)) return undefined;
    throw error;
  }
}

/**
 * Returns one Markdown block that names the design, or none without a study.
 *
 * @param subject - The start of the sentence, such as "This plan describes".
 */
export function describedDesign({ study }: ReportContext, subject: string): string[] {
  if (study === undefined) return [];
  const { decision, candidates } = study.plan;
  const same = candidates.filter(({ isAsWritten }) => isAsWritten).map(({ name }) => `"${name}"`);
  const match = same.length === 0 ? "none of the study's candidates" : `the design ${formatList(same)}`;
  const which = candidates.length === 1 && same.length === 1 ? "" : ` which is ${match},`;
  const design =
    decision === undefined ? `the scenario as written,${which}` : `the chosen design, "${decision}",`;
  return [escape(`${subject} ${design} without the study's quality scenarios.`)];
}
