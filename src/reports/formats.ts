/** The table of report formats, which the CLI and the Report tab share, and the frame that all reports have. */
import { ENGINE, type Param } from "../scenario/index.ts";
import type { ReportContext, ReportFormat } from "./context.ts";
import { escape, ReportDocument, type Report } from "./document.ts";
import { writePostmortem } from "./postmortem/postmortem.ts";

export const REPORT_FORMATS: readonly ReportFormat[] = [
  {
    name: "postmortem",
    label: "Postmortem",
    description:
      "The run's impact and timeline, the factors that counterfactual runs confirm, and the mitigations tried.",
    docPage: "postmortems",
    write: writePostmortem,
  },
];

export interface ReportRequest extends Omit<ReportContext, "doc"> {
  /** The scenario's parameters. */
  readonly params: readonly Param[];
}

/**
 * Writes a report. Rejects if the host does.
 *
 * @throws InvalidInputError if the format does not apply to the scenario.
 */
export async function writeReport(format: ReportFormat, request: ReportRequest): Promise<Report> {
  const { subject, params, title, seed } = request;
  const doc = new ReportDocument(subject, params);
  const blocks = await format.write({ ...request, doc });
  return doc.finish([
    `# ${format.label}: ${escape(title)}`,
    "This draft comes from simulation. Its links open the runs behind it, and each **TODO** needs a person.",
    ...blocks,
    `Simulated with ${doc.link(`${ENGINE} and seed ${seed}`, { set: [], seed, atUs: 0 })}.`,
  ]);
}
