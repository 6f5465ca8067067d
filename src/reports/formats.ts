/** The table of report formats, which the CLI and the Report tab share, and the frame that all reports have. */
import {
  describeAssumptions,
  ENGINE,
  NO_EFFECT,
  readYaml,
  valueAtPath,
  type AssumedSetting,
  type Param,
} from "../scenario/index.ts";
import type { ReportContext, ReportFormat } from "./context.ts";
import { writeDesign } from "./design/design.ts";
import { code, list, prose, ReportDocument, table, type Report } from "./document.ts";
import { writeCapacity } from "./operations/capacity.ts";
import { writeRunbook } from "./operations/runbook.ts";
import { writeSlo } from "./operations/slo.ts";
import { writePostmortem } from "./postmortem/postmortem.ts";
import { withDecision } from "./study/described-design.ts";
import { writeAdr, writeTradeoffs } from "./study/study-reports.ts";

export const REPORT_FORMATS: readonly ReportFormat[] = [
  {
    name: "postmortem",
    label: "Postmortem",
    description:
      "The run's impact and timeline, the factors that counterfactual runs confirm, and the mitigations tried.",
    docPage: "postmortems",
    write: writePostmortem,
  },
  {
    name: "adr",
    label: "Decision record",
    description:
      "An architecture decision record in the MADR format, with the study's result as its evidence.",
    docPage: "studies",
    options: ["seeds"],
    hasOwnSeeds: true,
    write: writeAdr,
  },
  {
    name: "tradeoffs",
    label: "Trade-off study",
    description: "The study's matrix, Pareto front, trade-off points, sensitivity points and risks.",
    docPage: "studies",
    options: ["seeds"],
    hasOwnSeeds: true,
    isPartOfDesign: true,
    write: writeTradeoffs,
  },
  {
    name: "capacity",
    label: "Capacity plan",
    description: "What saturates as the load grows, when it does, and when the SLO is missed.",
    options: ["growth"],
    isPartOfDesign: true,
    addsWarnings: true,
    describesDecision: true,
    write: writeCapacity,
  },
  {
    name: "slo",
    label: "SLO report",
    description:
      "The objectives, their attainment and error budgets, and how soon each burn-rate alert fires.",
    isPartOfDesign: true,
    addsWarnings: true,
    describesDecision: true,
    write: writeSlo,
  },
  {
    name: "runbook",
    label: "Runbook",
    description: "For each failure, the first symptom, the metrics that identify it, and ranked mitigations.",
    isPartOfDesign: true,
    addsWarnings: true,
    write: writeRunbook,
  },
  {
    name: "design",
    label: "Design document",
    description:
      "Architecture and sequence diagrams, the guarantees that held, the failure modes tried, and the other reports that apply.",
    get options() {
      return [...new Set(designParts().flatMap(({ options = [] }) => options))];
    },
    describesDecision: true,
    write: (context) => writeDesign(context, designParts()),
  },
];

/** A study defaults to its result. Any other scenario, including one run of a study, defaults to a postmortem. */
export function defaultFormatOf(scenarioText: string): string {
  const yaml = readYaml(scenarioText, "scenario");
  const has = (...path: string[]): boolean => yaml.ok && valueAtPath(yaml.value.data, path) !== undefined;
  return has("study") && !has("study", "cell") ? "tradeoffs" : "postmortem";
}

function designParts(): ReportFormat[] {
  return REPORT_FORMATS.filter(({ isPartOfDesign }) => isPartOfDesign);
}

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
  const { subject, params, title, seed, assumedSettings } = request;
  const asWritten = { ...request, doc: new ReportDocument(subject, params) };
  const context = format.describesDecision === true ? await withDecision(asWritten) : asWritten;
  const { doc } = context;
  const blocks = await format.write(context);
  return doc.finish(`${format.label}: ${title}`, [
    "This draft comes from simulation. Its links open the runs behind it, and each **TODO** marks a decision for you to make.",
    ...(assumedSettings.length === 0
      ? []
      : [
          "**Its predictions depend on settings that were assumed, not measured.** See Assumed settings, at the end.",
        ]),
    ...blocks,
    ...(format.addsWarnings === true ? await warningsSection(context) : []),
    ...assumptionsSection(assumedSettings),
    `Simulated with ${doc.link(format.hasOwnSeeds ? ENGINE : `${ENGINE} and seed ${seed}`, { set: [], seed, atUs: 0 })}.`,
  ]);
}

async function warningsSection({
  subject: { source },
  host,
  seed,
  assumedSettings,
}: ReportContext): Promise<string[]> {
  const { report } = await host.observe({ ...source, seed, set: [...source.set, ["claims", "[]"]] });
  const repeated = describeAssumptions(assumedSettings);
  const warnings = (report.warnings ?? []).filter((one) => !repeated.includes(one));
  return warnings.length === 0 ? [] : ["## Warnings about the scenario", ...list(warnings.map(prose))];
}

function assumptionsSection(settings: readonly AssumedSetting[]): string[] {
  if (settings.length === 0) return [];
  const describe = (effect = "unknown"): string =>
    effect === NO_EFFECT
      ? "none as imported, but possible after a change or another fault"
      : prose(effect.replace(/^and /, ""));
  return [
    "## Assumed settings",
    "Check these settings on the real system. Then correct them in the scenario, or delete their entries from `assumptions`.",
    ...table(
      ["Setting", "Assumed", "Alternative", "Effect of the alternative"],
      settings.map(({ setting, value, alternative, effect }) => [
        code(setting),
        code(value),
        code(alternative),
        describe(effect),
      ]),
    ),
  ];
}
