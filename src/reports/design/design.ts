/** Writes a design document: what the system consists of, what held in its runs, and the sections of other formats. */
import { formatList, formatTime, InvalidInputError, pluralize } from "../../base/index.ts";
import { decisionSettingsOf, variantJobs } from "../../experiments/index.ts";
import { describeAssumptions, labelOfCheck, reportedChecks, type RunResult } from "../../scenario/index.ts";
import type { RunDiagrams } from "../../session/index.ts";
import type { ReportContext, ReportFormat } from "../context.ts";
import { containerBlocks, sequenceBlocks } from "../diagrams/blocks.ts";
import { blank, code, escape, list, prose, table, type ReportDocument, type RunRef } from "../document.ts";
import type { ObservedRun } from "../observe-run.ts";
import { runAll, seedsFrom } from "../run-all.ts";
import { describedDesign } from "../study/described-design.ts";

/** The number of seeds with which the checks and claims are tested. */
const RUNS = 5;
const MAX_ROWS = 30;

/** @param parts - The formats whose sections the document includes. */
export async function writeDesign(context: ReportContext, parts: readonly ReportFormat[]): Promise<string[]> {
  const { subject, host, doc, seed } = context;
  const observed = await host.observe({ ...subject.source, seed, hasDiagrams: true });
  const results = await runSeeds(context);
  if (results.some(({ exceededLimit }) => exceededLimit !== undefined)) doc.markIncomplete();
  const run = { set: [], seed };
  return [
    blank("Authors, reviewers, date and status."),
    ...describedDesign(context, "Except where it names a design, this document describes"),
    "## Context and goals",
    blank("Which problem does this design solve, and what is out of scope?"),
    "## Architecture",
    ...containerBlocks(doc, observed.diagrams!.architecture, run),
    ...requestsSection(doc, observed.diagrams!, run),
    ...guaranteesSection(context, results),
    ...failuresSection(context, observed, results),
    ...(await partsOf(context, parts)),
    "## Limits of the model",
    ...list(observed.modelLimits.map(prose)),
    "## Risks and open questions",
    blank("Which of the results above are acceptable, and what must be measured on the real system?"),
  ];
}

/** Runs the scenario with `RUNS` seeds, starting with the report's. */
function runSeeds({ subject, host, seed }: ReportContext): Promise<RunResult[]> {
  const jobs = seedsFrom(seed, RUNS).map((own) => ({ set: [], seed: own }));
  return runAll(host, variantJobs(subject.source), jobs, "Testing the guarantees");
}

function endOf({ seed, virtualTimeUs }: RunResult): RunRef {
  return { set: [], seed, atUs: virtualTimeUs };
}

function requestsSection(
  doc: ReportDocument,
  { sequences }: RunDiagrams,
  run: Omit<RunRef, "atUs">,
): string[] {
  return [
    "## Request flow",
    ...(sequences.some(({ kind }) => kind === "successful")
      ? []
      : ["No client request succeeds early in the run, so there is no diagram of a successful request."]),
    ...sequences.flatMap((sequence) => [
      sequence.kind === "successful" ? "### A successful request" : "### A request that is retried or fails",
      ...sequenceBlocks(doc, sequence, run),
    ]),
  ];
}

/** The verdict of a check or claim in one run. */
interface Finding {
  /** Markdown that identifies the check or claim. */
  readonly name: string;
  readonly verdict: string;
  readonly detail: string;
  readonly result: RunResult;
}

/** In order of precedence: one violation outweighs any number of runs without one. */
const VERDICTS = [
  ["invalid", "Violated"],
  ["unknown", "Undecided"],
  ["inapplicable", "Not applicable"],
  ["vacuous", "Held without any successful request"],
  ["valid", "Held"],
] as const;

/** A system that serves no request satisfies most safety properties, so such a run is not evidence for them. */
function markVacuous(finding: Finding): Finding {
  if (finding.verdict !== "valid" || finding.result.operations.ok > 0) return finding;
  const detail = `No client request succeeded, so the result may be vacuous. ${finding.detail}`;
  return { ...finding, verdict: "vacuous", detail };
}

function guaranteesSection({ doc, study }: ReportContext, results: readonly RunResult[]): string[] {
  const checks = results.flatMap((result) =>
    [...reportedChecks(result.checks), ...(result.skippedChecks ?? [])].map((check): Finding => {
      const { name, verdict, why, scope, expected } = check;
      const label = labelOfCheck(check);
      const detail = [
        label !== undefined && `${label}.`,
        why.replace(/(?<![.?])$/, ".").replace(/^[a-z]+ /, (word) => word[0]!.toUpperCase() + word.slice(1)),
        scope !== undefined && `The check covers only ${scope}.`,
        expected !== undefined && "The scenario expects a violation.",
      ];
      return { name: code(name), verdict, detail: detail.filter(Boolean).join(" "), result };
    }),
  );
  const claims = results.flatMap((result) =>
    result.claims.map(({ description, expect, verdict, found, failed, isForOtherSettings }): Finding => {
      // With other settings, a run tests the expression, but the sentence may no longer describe it.
      const name = isForOtherSettings ? code(expect) : `${prose(description)} ${code(expect)}`;
      return { name, verdict, detail: failed ?? found, result };
    }),
  );
  const rowsOf = (findings: readonly Finding[]): string[][] =>
    Array.from(
      Map.groupBy(findings.map(markVacuous), ({ name }) => name),
      ([name, own]) => {
        const [verdict, label] = VERDICTS.find(([one]) => own.some((found) => found.verdict === one))!;
        const matching = own.filter((found) => found.verdict === verdict);
        const { detail, result } = matching[0]!;
        const count = new Set(matching.map((found) => found.result)).size;
        const outcome = doc.link(`${label} in ${count} of ${results.length} runs`, endOf(result));
        return [name, verdict === "invalid" ? `**${outcome}**` : outcome, prose(detail)];
      },
    );
  const omitsClaims = study !== undefined && decisionSettingsOf(study.plan).length > 0;
  return [
    "## Guarantees",
    ...(omitsClaims
      ? [
          "For the requirements of the chosen design, see Trade-off study. Any `claims` are about the scenario as written, so they are left out.",
        ]
      : []),
    checks.length + claims.length === 0
      ? `No guarantee was tested. Add \`checks\`, such as \`linearizable\`,${omitsClaims ? "" : " or `claims`"} to the scenario.`
      : `The scenario ran with ${results.length} seeds${study === undefined ? "" : ", without the faults of the study. For violations under those, see Trade-off study"}. A property that held in these runs can still fail with another seed, load or fault; \`lightcone fuzz\` searches for violations of checks. Each result links to the run that its evidence comes from.`,
    ...table(["Check", "Result", "Evidence"], rowsOf(checks)),
    ...table(["Claim of the scenario", "Result", "Evidence"], rowsOf(claims)),
    blank("Which guarantees does the design promise its users, and are they all tested above?"),
  ];
}

function failuresSection(
  { doc, assumedSettings, study }: ReportContext,
  observed: ObservedRun,
  results: readonly RunResult[],
): string[] {
  const repeated = describeAssumptions(assumedSettings);
  const { report } = observed;
  const studied = (study?.plan.scenarios ?? [])
    .filter(({ variants }) => variants.some(({ faults }) => faults.length > 0))
    .map(({ name }) => `"${name}"`);
  const faults = [...new Map(observed.faults.map((one) => [`${one.timeUs} ${one.text}`, one])).values()];
  const { seed } = results[0]!;
  const warnings = (report.warnings ?? []).filter((one) => !repeated.includes(one));
  return [
    "## Failure modes tried",
    ...(studied.length === 0
      ? []
      : [
          `The study tries faults in ${escape(formatList(studied))}. For their results, see Trade-off study.`,
        ]),
    faults.length === 0
      ? studied.length > 0
        ? `The runs below do not use those quality scenarios. The run with seed ${escape(seed)} has no faults.`
        : `No fault is injected in the run with seed ${escape(seed)}. The results include any changes in its traffic. To test a failure, add it to \`faults\`.`
      : `These faults start or end in the run with seed ${escape(seed)}. The results below reflect all of them together.`,
    ...table(
      ["Time", "Event"],
      faults
        .slice(0, MAX_ROWS)
        .map(({ timeUs, text }) => [
          doc.link(formatTime(timeUs), { set: [], seed, atUs: timeUs }),
          escape(text),
        ]),
    ),
    ...(faults.length > MAX_ROWS
      ? [`The table omits ${pluralize(faults.length - MAX_ROWS, "later event")}.`]
      : []),
    ...table(
      ["Run", "Result"],
      results.map((result) => {
        const { summary, exceededLimit } = result;
        const titles = [summary, ...summary.others].map(({ title }) => `${title}.`);
        const stop = exceededLimit === undefined ? [] : [`The run exceeded its limit of ${exceededLimit}.`];
        return [doc.link(`Seed ${result.seed}`, endOf(result)), prose([...titles, ...stop].join(" "))];
      }),
    ),
    ...(warnings.length === 0
      ? []
      : ["Warnings about the scenario:", ...list(warnings.slice(0, MAX_ROWS).map(prose))]),
    ...(warnings.length > MAX_ROWS
      ? [`The list omits ${pluralize(warnings.length - MAX_ROWS, "warning")}.`]
      : []),
    blank("Which other failures must the design survive?"),
  ];
}

/** Returns a section for each format: its blocks with their headings one level lower, or why it does not apply. */
async function partsOf(context: ReportContext, parts: readonly ReportFormat[]): Promise<string[]> {
  const blocks: string[] = [];
  for (const { label, options = [], describesDecision, write } of parts) {
    const heading = `## ${label}`;
    blocks.push(heading);
    try {
      const own = await write(describesDecision === true ? context : (context.study?.asWritten ?? context));
      // A format that is one section under its own label already has the right levels.
      blocks.push(...(own[0] === heading ? own.slice(1) : own.map((block) => block.replace(/^#+ /, "#$&"))));
    } catch (error) {
      // Leaving the section out would ignore an option that the user has given for it.
      if (
        !(error instanceof InvalidInputError) ||
        options.some((name) => context.options[name] !== undefined)
      )
        throw error;
      blocks.push(`Not included: ${prose(error.errors[0]!.problem.replace(/\.$/, ""))}.`);
    }
  }
  return blocks;
}
