/** The two reports of a study: its result, and a decision record in the format of MADR 4.0 (adr.github.io/madr). */
import {
  formatList,
  formatPercent,
  formatSettingLabel,
  InvalidInputError,
  shorten,
} from "../../base/index.ts";
import {
  checksOf,
  MAX_STUDY_SEEDS,
  Study,
  studyJobs,
  type CandidateResult,
  type StudyResult,
} from "../../experiments/index.ts";
import { describeAssumptions } from "../../scenario/index.ts";
import type { ReportContext } from "../context.ts";
import { blank, escape, prose, list, table, type ReportDocument } from "../document.ts";
import {
  columnLabel,
  describeMethod,
  describeScenario,
  formatOutcome,
  formatStatus,
  formatVersusBest,
  runOf,
  withInterval,
} from "./cell-text.ts";
import { drawTradeOffs } from "./draw-trade-offs.ts";
import { findingsOf, flawOf, type Finding, type PointFinding, type StudyFindings } from "./findings.ts";

export async function writeTradeoffs(context: ReportContext): Promise<string[]> {
  const { doc } = context;
  const result = await runStudy(context);
  const findings = findingsOf(result);
  const { question } = result.plan;
  return [
    "## Trade-off study",
    ...(question === undefined ? [] : [escape(question)]),
    `**${escape(findings.headline)}**`,
    ...list(result.candidates.map((one) => `**${escape(one.name)}:** ${escape(describeCandidate(one))}`)),
    ...evidence(doc, result, findings),
    ...section("Risks", riskList(doc, result, findings.risks)),
    ...limitsSection(context, findings),
    blank("Which risks are acceptable, and which qualities that were not simulated affect the choice?"),
  ];
}

export async function writeAdr(context: ReportContext): Promise<string[]> {
  const { doc, subject } = context;
  const result = await runStudy(context);
  const findings = findingsOf(result);
  const { plan, candidates, columns } = result;
  const chosen = candidates.findIndex(({ name }) => name === plan.decision);
  const drivers = plan.scenarios.map((scenario) => {
    const criteria = scenario.criteria.map(({ label, isRequired, isHigherBetter }) =>
      isRequired ? label : `${isHigherBetter ? "high" : "low"} ${label}`,
    );
    return `**${escape(scenario.name)}:** ${escape(`${criteria.join("; ")}. ${describeScenario(scenario)}`)}`;
  });
  const hasRequirements = columns.some(({ isRequired }) => isRequired);
  return [
    ...list([
      `Status: ${blank("Proposed, accepted or rejected?")}`,
      `Date: ${blank("When was the decision made?")}`,
      `Decision-makers: ${blank("Who decides, who was consulted, and who is informed?")}`,
    ]),
    "## Context and Problem Statement",
    ...(plan.question === undefined ? [] : [escape(plan.question)]),
    blank("What is the situation, and why is a decision needed now?"),
    "## Decision Drivers",
    ...list([
      ...drivers,
      blank("Drivers that were not simulated, such as team skills and migration effort."),
    ]),
    "## Considered Options",
    ...list(candidates.map(({ name }) => escape(name))),
    "## Decision Outcome",
    chosen < 0
      ? `Chosen option: ${blank("Which option, and why? Set `study.decision` to list its consequences.")}`
      : `Chosen option: "${escape(plan.decision!)}", because ${blank("Why is it preferred?")}`,
    escape(
      [
        ...(hasRequirements ? [findings.headline] : []),
        ...findings.front.filter((text) => chosen >= 0 && text.startsWith(`"${plan.decision!}" is`)),
      ].join(" "),
    ),
    "### Consequences",
    ...list([
      ...(chosen < 0 ? [] : argumentsOf(doc, result, findings, chosen)),
      blank("What else becomes easier or harder?"),
    ]),
    "### Confirmation",
    ...(hasRequirements
      ? [
          `Run \`lightcone study\` on this scenario in CI${subject.source.set.length === 0 ? "" : `, with ${escape(formatList(subject.source.set.map((one) => one.join("="))))}`}. It fails unless ${chosen < 0 ? "some option" : "the chosen option"} meets every requirement.`,
        ]
      : []),
    blank("Which load test or failure drill confirms the simulation?"),
    "## Pros and Cons of the Options",
    ...candidates.flatMap((one, index) => [
      `### ${escape(one.name)}`,
      escape(describeCandidate(one)),
      ...list(argumentsOf(doc, result, findings, index)),
    ]),
    "## More Information",
    ...evidence(doc, result, findings),
    ...limitsSection(context, findings),
  ];
}

async function runStudy({ subject, host, doc, options }: ReportContext): Promise<StudyResult> {
  const seeds = options.seeds === undefined ? undefined : Number(options.seeds);
  if (seeds !== undefined && !(Number.isInteger(seeds) && seeds >= 1 && seeds <= MAX_STUDY_SEEDS)) {
    const problem = `the number of seeds must be a whole number from 1 to ${MAX_STUDY_SEEDS}`;
    throw new InvalidInputError([{ file: "--seeds", line: 0, column: 0, problem, found: options.seeds! }]);
  }
  const study = new Study({ seeds });
  await host.run(study, studyJobs(subject.source), "Running the study");
  const result = study.result()!;
  if (result.candidates.some(({ runs }) => runs.flat().some(({ isUnfinished }) => isUnfinished)))
    doc.markIncomplete();
  return result;
}

/** Every report ends with its assumed settings, so this section does not repeat them. */
function limitsSection({ assumedSettings }: ReportContext, { notes }: StudyFindings): string[] {
  const repeated = describeAssumptions(assumedSettings);
  return section("Limits of this study", list(notes.filter((note) => !repeated.includes(note)).map(prose)));
}

/** A longer value, such as all of `services`, is shortened. */
const MAX_SETTING = 300;

function describeCandidate({ description, set }: CandidateResult): string {
  const settings = set.map(([name, value]) =>
    formatSettingLabel(name, value.length > MAX_SETTING ? shorten(value) : value),
  );
  return (
    description ?? (set.length === 0 ? "The scenario as it is written." : `${formatList(settings, "; ")}.`)
  );
}

/** Returns the figure, the matrix, the Pareto front, and the trade-off and sensitivity points. */
function evidence(doc: ReportDocument, result: StudyResult, findings: StudyFindings): string[] {
  const figure = result.candidates.length > 1 ? drawTradeOffs(result) : undefined;
  return [
    "### Results",
    ...(figure === undefined ? [] : doc.svgFigure(figure.svg, figure.title, escape(figure.caption))),
    `${describeMethod(result)} Each value links to its worst run.`,
    ...(result.plan.prices === undefined ? [] : [`Prices: ${escape(result.plan.prices)}.`]),
    ...result.plan.scenarios.flatMap((scenario, index) => [
      `**${escape(scenario.name)}.** ${escape(describeScenario(scenario))}`,
      ...matrixTable(doc, result, index),
    ]),
    ...section("Pareto front", list(findings.front.map(escape))),
    ...section("Trade-off points", pointList(doc, findings.tradeOffPoints)),
    ...section("Sensitivity points", pointList(doc, findings.sensitivityPoints)),
  ];
}

function matrixTable(doc: ReportDocument, result: StudyResult, scenario: number): string[] {
  const { columns, candidates } = result;
  const shown = Array.from(columns.keys()).filter((at) => columns[at]!.scenario === scenario);
  const consistency = candidates.map(({ runs }) => checksOf(runs[scenario]!).consistency);
  const hasConsistency = consistency.some((text) => text !== undefined);
  return table(
    [
      "Candidate",
      ...shown.map((at) => escape(columns[at]!.label)),
      ...(hasConsistency ? ["Strongest consistency"] : []),
    ],
    candidates.map(({ name, outcomes }, candidate) => [
      escape(name),
      ...shown.map((at) => {
        const [column, outcome] = [columns[at]!, outcomes[at]!];
        const value = doc.link(
          withInterval(formatOutcome(column, outcome)),
          runOf(result, candidate, scenario, outcome.worst),
        );
        const status =
          outcome.status === undefined || outcome.status === "met"
            ? formatStatus(outcome)
            : `**${formatStatus(outcome)}**`;
        const noise = outcome.versusBest?.order === "noise" ? escape(formatVersusBest(column, outcome)) : "";
        return [value, status, noise].filter(Boolean).join("; ");
      }),
      ...(hasConsistency ? [consistency[candidate] ?? "not checked"] : []),
    ]),
  );
}

/** An option that serves this fraction fewer requests than another gets no credit for having the best values. */
const MAX_SHORTFALL = 0.05;

/** Returns what speaks for and against an option. */
function argumentsOf(
  doc: ReportDocument,
  result: StudyResult,
  { risks }: StudyFindings,
  candidate: number,
): string[] {
  const { columns, candidates } = result;
  const { outcomes, verdict, served } = candidates[candidate]!;
  const described = columns.map((column, at) => {
    const outcome = outcomes[at]!;
    const value = doc.link(
      withInterval(formatOutcome(column, outcome)),
      runOf(result, candidate, column.scenario, outcome.worst),
    );
    // The candidate with the best mean has no comparison.
    const orders = candidates.map((other) => other.outcomes[at]!.versusBest?.order ?? "same");
    const isBest = orders[candidate] === "same" && orders.includes("worse") && !orders.includes("unknown");
    const isTied = orders.filter((order) => order !== "worse").length > 1;
    const label = escape(columnLabel(result, column, column.metric ?? column.label));
    const best = candidates.find(({ name }) => name === outcome.versusBest?.name);
    const versus = escape(
      formatVersusBest(column, outcome) +
        (best !== undefined && outcome.versusBest?.order === "worse"
          ? flawOf(best).replace("(", "(that option ")
          : ""),
    );
    if (outcome.status !== undefined && outcome.status !== "met") return [];
    // A design that serves nothing is also fast and cheap, and has no stale reads.
    const shortfall = 1 - served[column.scenario]!;
    const isDeciding =
      outcome.status === "met" && candidates.some((other) => other.outcomes[at]!.status === "missed");
    const meets = `Good, because it meets the requirement ${escape(columnLabel(result, column))}, with ${value}`;
    if (
      isBest &&
      shortfall > MAX_SHORTFALL &&
      !/^(?:availability|error-rate|goodput)/.test(column.metric ?? "")
    ) {
      const busiest = candidates.find((other) => other.served[column.scenario] === 1)!;
      const fewer = `it completes ${formatPercent(shortfall, 0)} fewer requests successfully than "${escape(busiest.name)}"`;
      return isDeciding && verdict === "valid" && shortfall < 0.5
        ? `${meets}, although ${fewer}.`
        : `Neutral, because ${label} is ${value}, but ${fewer}.`;
    }
    if (outcome.versusBest?.isContradicted === true)
      return `Undecided, because ${label} is ${value}${outcome.status === "met" ? ", which meets the requirement" : ""}, and ${versus}.`;
    if (outcome.transient !== undefined)
      return `Undecided, because ${label} is ${value}, but longer runs can change that.`;
    if (isBest && !(isTied && column.isRequired))
      return `Good, because it ${isTied ? "is among the best in" : "has the best"} ${label}: ${value}.`;
    const order = outcome.versusBest?.order;
    if (isDeciding) return `${meets}${order === "worse" ? `, although that is ${versus}` : ""}.`;
    if (order === "worse")
      return `${outcome.status === "met" ? "Neutral" : "Bad"}, because ${label} is ${value}, which is ${versus}${outcome.status === "met" ? " but meets the requirement" : ""}.`;
    if (outcome.versusBest === undefined && outcome.estimate !== undefined && orders.includes("noise"))
      return `Neutral, because ${label} is ${value}, which is within the noise of "${escape(candidates[orders.indexOf("noise")]!.name)}".`;
    return order === "noise" ? `Neutral, because ${label} is ${value}, which is ${versus}.` : [];
  });
  const own = risks.filter((risk) => risk.candidate === candidate);
  return [
    ...(verdict === "valid" && columns.some(({ isRequired }) => isRequired)
      ? ["Good, because it meets every requirement."]
      : []),
    ...["Good", "Neutral", "Bad", "Undecided"].flatMap((word) =>
      described.flat().filter((text) => text.startsWith(word)),
    ),
    ...own.map(
      (risk) => `${risk.isUndecided === true ? "Undecided" : "Bad"}, because of a risk: ${cite(doc, risk)}`,
    ),
  ];
}

function cite(doc: ReportDocument, { text, run }: Finding): string {
  return `${prose(text)} ${doc.link(`Seed ${run.seed}`, run)}`;
}

function nested(title: string, items: readonly string[]): string {
  return [`**${escape(title)}**`, ...items.map((item) => `  - ${item}`)].join("\n");
}

function pointList(doc: ReportDocument, points: readonly PointFinding[]): string[] {
  return list(
    points.map(({ title, effects }) =>
      nested(
        title,
        effects.map((effect) => cite(doc, effect)),
      ),
    ),
  );
}

function riskList(doc: ReportDocument, { candidates }: StudyResult, risks: readonly Finding[]): string[] {
  return list(
    Array.from(
      Map.groupBy(risks, ({ candidate }) => candidate),
      ([candidate, own]) =>
        nested(
          candidates[candidate]!.name,
          own.map((risk) => cite(doc, risk)),
        ),
    ),
  );
}

function section(heading: string, blocks: readonly string[]): string[] {
  return blocks.length === 0 ? [] : [`### ${heading}`, ...blocks];
}
