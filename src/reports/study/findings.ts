/** The conclusions of a study, as sentences that the CLI, the web app and the reports share. */
import { formatList, formatPercent, formatTime, formatWordList, pluralize } from "../../base/index.ts";
import {
  checksOf,
  describeWeakTest,
  fallsBehind,
  formatFailedRequests,
  isBinary,
  MIN_COMPARED_SEEDS,
  type CandidateResult,
  type CriterionEffect,
  type SensitivityPoint,
  type StudyResult,
} from "../../experiments/index.ts";
import { isCostMetric, isFractionMetric, worstVerdict, type Verdict } from "../../scenario/index.ts";
import type { RunRef } from "../document.ts";
import {
  columnLabel,
  formatElasticity,
  formatObservation,
  formatOutcome,
  formatStatus,
  runOf,
  withInterval,
} from "./cell-text.ts";

/** A statement in plain text, and a run that shows it. */
export interface Finding {
  /** The index of the candidate that it is about. */
  readonly candidate: number;
  readonly text: string;
  readonly run: RunRef;
  /** Set for a requirement that is neither met nor missed. */
  readonly isUndecided?: true;
}

/** A design decision or setting, and its effects. */
export interface PointFinding {
  readonly title: string;
  readonly effects: readonly (Finding & Pick<CriterionEffect, "isBetter" | "elasticity">)[];
}

export interface StudyFindings {
  /** Whether the chosen candidates meet every requirement or, if none is chosen, whether any candidate does. */
  readonly verdict: Verdict;
  readonly headline: string;
  /** Sentences about the Pareto front. It is empty if the candidates cannot be compared. */
  readonly front: readonly string[];
  /** The changes that improve some criteria and harm others. */
  readonly tradeOffPoints: readonly PointFinding[];
  /** The other changes that have a significant effect. */
  readonly sensitivityPoints: readonly PointFinding[];
  readonly risks: readonly Finding[];
  readonly notes: readonly string[];
}

/** What the headline says about a candidate that meets every requirement, with a test of the runs of one cell. */
const RESERVATIONS: readonly (readonly [string, (runs: CandidateResult["runs"][number]) => boolean])[] = [
  ["a backlog keeps growing", fallsBehind],
  [
    "no request succeeds",
    (runs) => runs.every(({ requests }) => !!requests?.failed && requests.failed === requests.completed),
  ],
];

/** @param chosen - The candidates that must meet every requirement. Default: the study's `decision`, if it has one. */
export function findingsOf(result: StudyResult, chosen: readonly string[] = []): StudyFindings {
  const names = chosen.length > 0 ? chosen : [result.plan.decision ?? []].flat();
  const points = result.points
    .map((point) => describePoint(result, point))
    .filter(({ effects }) => effects.length > 0);
  const { verdict, headline } = conclude(result, names);
  const passing = result.candidates.filter(
    (one) => one.verdict === "valid" && (names.length === 0 || names.includes(one.name)),
  );
  const reservations = RESERVATIONS.flatMap(([text, applies]) => {
    const own = passing.filter(({ runs }) => runs.some(applies));
    return own.length === 0 ? [] : text + (result.candidates.length === 1 ? "" : ` with ${listOf(own)}`);
  });
  return {
    verdict,
    headline:
      reservations.length === 0
        ? headline
        : `${headline} However, ${reservations.join(", and ")}; see Risks.`,
    front: describeFront(result),
    tradeOffPoints: points.filter(isTradeOff),
    sensitivityPoints: points.filter((point) => !isTradeOff(point)),
    risks: result.candidates.flatMap((_, candidate) => risksOf(result, candidate)),
    notes: notesOf(result),
  };
}

function isTradeOff({ effects }: PointFinding): boolean {
  return new Set(effects.map(({ isBetter }) => isBetter)).size > 1;
}

const quote = ({ name }: { readonly name: string }): string => `"${name}"`;

function listOf(candidates: readonly { readonly name: string }[]): string {
  return candidates.length > 5 ? formatList(candidates.map(quote)) : formatWordList(candidates.map(quote));
}

function conclude(
  result: StudyResult,
  chosen: readonly string[],
): Pick<StudyFindings, "verdict" | "headline"> {
  const { candidates, columns } = result;
  if (!columns.some(({ isRequired }) => isRequired))
    return { verdict: "valid", headline: summarizeFront(result) };
  const describe = ({ name, verdict, outcomes }: CandidateResult): string => {
    const subject = candidates.length === 1 && name === "as written" ? "The design" : `"${name}"`;
    const labels = (...statuses: string[]): string =>
      formatList(
        columns.flatMap((column, at) =>
          statuses.includes(outcomes[at]!.status ?? "") ? columnLabel(result, column) : [],
        ),
        "; ",
      );
    if (verdict === "valid") return `${subject} meets every requirement.`;
    return verdict === "invalid"
      ? `${subject} misses ${labels("missed")}.`
      : `${subject} is not shown to meet ${labels("borderline", "unknown")}.`;
  };
  const tested = candidates.filter(({ name }) => candidates.length === 1 || chosen.includes(name));
  if (tested.length > 0)
    return {
      verdict: worstVerdict(tested.map(({ verdict }) => verdict)),
      headline: tested.map(describe).join(" "),
    };
  const [passing, open] = (["valid", "unknown"] as const).map((verdict) =>
    candidates.filter((one) => one.verdict === verdict),
  ) as [CandidateResult[], CandidateResult[]];
  const undecided = open.length === 0 ? "" : ` The runs do not decide ${listOf(open)}.`;
  if (passing.length === 0)
    return open.length === 0
      ? { verdict: "invalid", headline: "No candidate meets every requirement." }
      : { verdict: "unknown", headline: `No candidate is shown to meet every requirement.${undecided}` };
  const subject =
    passing.length === candidates.length
      ? "All candidates"
      : `${open.length === 0 && 2 * passing.length <= candidates.length ? "Only " : ""}${listOf(passing)}`;
  return {
    verdict: "valid",
    headline: `${subject} ${passing.length === 1 ? "meets" : "meet"} every requirement.${undecided}`,
  };
}

function summarizeFront({ candidates, seeds, plan }: StudyResult): string {
  if (candidates.length < 2 || seeds < MIN_COMPARED_SEEDS)
    return `A study of ${pluralize(candidates.length, "candidate")}, without requirements.`;
  const front = candidates.filter(({ dominatedBy }) => dominatedBy.length === 0);
  return front.length === 1
    ? `Only ${quote(front[0]!)} is on the Pareto front${plan.scenarios.some(({ variants }) => variants.length > 1) ? ", but the candidates ran under different conditions" : ""}.`
    : `No single winner: ${front.length} of ${candidates.length} candidates are on the Pareto front.`;
}

function describeFront({ candidates, seeds, plan }: StudyResult): string[] {
  if (candidates.length < 2 || seeds < MIN_COMPARED_SEEDS) return [];
  const front = candidates.filter(({ dominatedBy }) => dominatedBy.length === 0);
  const failing = front.filter(({ verdict, served }) => verdict === "invalid" && Math.min(...served) < 0.5);
  const options = failing.length === front.length ? front : front.filter((one) => !failing.includes(one));
  return [
    `On the Pareto front: ${formatWordList(options.map((one) => quote(one) + flawOf(one)))}. No other candidate is shown to be better in one criterion and as good in the rest.`,
    ...(front.length > 1 && front.some(({ outcomes }) => outcomes.some(({ status }) => status === "unknown"))
      ? ["A requirement whose result is unknown can keep a candidate on the front."]
      : []),
    ...front
      .filter((one) => !options.includes(one))
      .map(
        (one) =>
          `${quote(one)} is left out, although it is not dominated: it misses a requirement, and in some quality scenario it serves under half as many requests as the best.`,
      ),
    ...candidates
      .filter((one) => !front.includes(one))
      .map((one) => {
        const isConfounded = plan.scenarios.some(
          ({ variants }) =>
            !variants.some((variant) =>
              [one.name, ...one.dominatedBy].every((name) => variant.candidates.includes(name)),
            ),
        );
        return `${quote(one)} is dominated by ${listOf(one.dominatedBy.map((name) => ({ name })))}${isConfounded ? ", but they ran under different conditions" : ""}.`;
      }),
  ];
}

/** Returns a remark on a candidate that misses a requirement, violates a check or does little work, or else an empty string. */
export function flawOf({ verdict, runs, served }: CandidateResult): string {
  const violated = Array.from(new Set(runs.flatMap((cell) => checksOf(cell).violated)));
  if (verdict === "invalid") return " (misses a requirement)";
  const least = Math.min(...served);
  if (least < 0.5)
    return ` (serves ${formatPercent(least, 0)} as many requests as the best over the whole run of one quality scenario)`;
  return violated.length === 0 ? "" : ` (violates ${formatList(violated)})`;
}

function describePoint(result: StudyResult, point: SensitivityPoint): PointFinding {
  const { candidates, columns } = result;
  const { candidate } = point;
  const own = quote(candidates[candidate]!);
  const effects = point.effects.map((effect) => {
    const { column: at, isBetter, before, after, values, elasticity } = effect;
    const column = columns[at]!;
    const [from, to] = [before, after].map((outcome) => formatOutcome(column, outcome)[0]);
    const label = columnLabel(
      result,
      column,
      isBinary(column) || column.isBand ? column.label : column.metric,
    );
    const change = values === undefined ? "" : ` as it goes from ${values[0]} to ${values[1]}`;
    const strength = elasticity === undefined ? "" : ` Elasticity: ${formatElasticity(elasticity)}.`;
    const isConfounded =
      point.kind === "decision" &&
      !result.plan.scenarios[column.scenario]!.variants.some((variant) =>
        [candidate, point.reference].every((index) => variant.candidates.includes(candidates[index]!.name)),
      );
    const caveat = isConfounded ? " The two ran under different conditions, which can be the cause." : "";
    const text = `${isBetter ? "Improves" : "Worsens"} ${label}: ${from!} → ${to!}${change}.${strength}${caveat}`;
    return { candidate, isBetter, elasticity, text, run: runAfter(result, point, effect) };
  });
  return {
    title:
      point.kind === "setting"
        ? `Increasing ${point.setting}${candidates.length === 1 ? "" : ` in ${own}`}`
        : `${own} instead of ${quote(candidates[point.reference]!)} (${formatList(point.settings) || "the same settings"})`,
    // Two requirements can limit the same metric.
    effects: [
      ...Array.from(Map.groupBy(effects, ({ text }) => text).values(), ([first]) => first!),
      ...(point.kind === "decision" ? effectsOnChecks(result, point.reference, candidate) : []),
    ].sort((a, b) => Number(b.isBetter) - Number(a.isBetter)),
  };
}

/** Returns the scenario's `checks` that one of two candidates passes in every run, and the other in none. */
function effectsOnChecks(result: StudyResult, reference: number, candidate: number): PointFinding["effects"] {
  if (result.seeds < MIN_COMPARED_SEEDS) return [];
  return result.plan.scenarios.flatMap(({ name, criteria }, scenario) =>
    [true, false].flatMap((isBetter) => {
      const [passing, failing] = (isBetter ? [candidate, reference] : [reference, candidate]).map(
        (index) => result.candidates[index]!.runs[scenario]!,
      );
      const names = Object.keys(passing![0]!.checks).filter(
        (check) =>
          criteria.every(({ label }) => label !== check) &&
          passing!.every(({ checks }) => checks[check] === "valid") &&
          failing!.every(({ checks }) => checks[check] === "invalid"),
      );
      const where = result.plan.scenarios.length === 1 ? "" : ` in "${name}"`;
      const text = `${isBetter ? "No longer violates" : "Violates"} ${formatList(names, ", ", "check")}${where}${isBetter ? `, within ${formatTime(passing![0]!.untilUs)}` : ""}.`;
      return names.length === 0
        ? []
        : { candidate, isBetter, text, run: runOf(result, candidate, scenario, 0) };
    }),
  );
}

function runAfter(
  result: StudyResult,
  point: SensitivityPoint,
  { column, after, values }: CriterionEffect,
): RunRef {
  const run = runOf(result, point.candidate, result.columns[column]!.scenario, after.worst);
  return point.kind === "setting" ? { ...run, set: [...run.set, [point.setting, values![1]]] } : run;
}

/** A smaller fraction of degraded responses is not a risk. */
const MIN_DEGRADED = 0.01;

/** Returns the requirements that a candidate misses, nearly misses or is not shown to meet, and other causes for concern. */
function risksOf(result: StudyResult, candidate: number): Finding[] {
  const { outcomes, runs } = result.candidates[candidate]!;
  const requirements = result.columns.flatMap((column, at): Finding[] => {
    const outcome = outcomes[at]!;
    const { status, isClose, worst, observations, long } = outcome;
    if (status === undefined || (status === "met" && !isClose)) return [];
    const { evidence, note } = observations[worst]!;
    const measured = withInterval(formatOutcome(column, outcome));
    // The uncertainty of a finite cost does not explain why it misses its limit.
    const isFiniteCost = isCostMetric(column.metric ?? "") && Number.isFinite(outcome.estimate?.value);
    const reason = isFiniteCost && !outcome.isLowerBound ? undefined : (outcome.reason ?? note);
    const detail = {
      met: () => `The worst run has ${formatObservation(column, observations[worst]!)}.`,
      missed: () =>
        isBinary(column)
          ? `With seed ${worst + 1}, ${evidence!.replace("metric(recovered) is 0", "the system does not recover")}.`
          : `${outcome.estimate === undefined ? "It has" : outcome.estimate.value === Infinity ? "It is" : "The mean of all seeds is"} ${measured}${reason === undefined ? "" : `: ${reason}`}.`,
      borderline: () =>
        `It is ${measured}, ${outcome.estimate?.value === Infinity ? "but other runs meet" : "within the noise of"} the limit. More seeds or longer runs may decide it.`,
      unknown: () => `${outcome.reason ?? evidence!}.`.replace(/^metric\(.*?\) is unknown: /, ""),
    }[status]();
    const state = formatStatus(outcome).replace(/^met$/, "nearly missed");
    const text = `${columnLabel(result, column)}: ${state}${status === "unknown" ? ":" : "."} ${detail}`;
    const cited =
      status === "unknown" ? observations.findIndex((one) => one.evidence === outcome.reason) : -1;
    const run = runOf(result, candidate, column.scenario, long?.contradicting ?? (cited < 0 ? worst : cited));
    const set = long?.contradicting === undefined ? run.set : [...run.set, ...long.set];
    const isUndecided = status === "unknown" || status === "borderline";
    return [{ candidate, text, run: { ...run, set }, ...(isUndecided && { isUndecided }) }];
  });
  const fragile = result.points.flatMap((point) =>
    point.kind !== "setting" || point.candidate !== candidate
      ? []
      : point.results.flatMap(({ column: at, value, outcome: { status, worst } }): Finding[] => {
          if (outcomes[at]!.status !== "met" || (status !== "missed" && status !== "borderline")) return [];
          const column = result.columns[at]!;
          const run = runOf(result, candidate, column.scenario, worst);
          const text = `${columnLabel(result, column)}: ${status} if ${point.setting} is ${value}.`;
          return [{ candidate, text, run: { ...run, set: [...run.set, [point.setting, value]] } }];
        }),
  );
  const others = runs.flatMap((cell, scenario): Finding[] => {
    const where = result.plan.scenarios.length === 1 ? "" : ` in ${quote(result.plan.scenarios[scenario]!)}`;
    const finding = (index: number, text: string): Finding[] =>
      index < 0 ? [] : [{ candidate, text, run: runOf(result, candidate, scenario, index) }];
    const labels = result.columns.flatMap((column) => (column.scenario === scenario ? column.label : []));
    const violated = checksOf(cell).violated.filter((name) => !labels.includes(name));
    const isMeasured = labels.some((label) => /availability|error-|goodput/.test(label));
    const isMissed = outcomes.some(
      ({ status }, at) => status === "missed" && result.columns[at]!.scenario === scenario,
    );
    const lossy =
      isMeasured || isMissed ? undefined : formatFailedRequests(`seed 1${where}`, cell[0]!.requests);
    const degraded = labels.some((label) => label.includes("degraded"))
      ? 0
      : (cell[0]!.degraded ?? 0) / (cell[0]!.requests?.completed ?? 0);
    const growing = cell.findIndex(({ growingBacklog }) => growingBacklog !== undefined);
    return [
      ...finding(
        cell.findIndex(({ checks }) => checks[violated[0] ?? ""] === "invalid"),
        `Violates ${formatList(violated)}${where}.`,
      ),
      ...(lossy === undefined
        ? []
        : finding(0, `${lossy} No criterion measures the availability${where === "" ? "" : " there"}.`)),
      ...(degraded > MIN_DEGRADED
        ? finding(
            0,
            `With seed 1${where}, ${formatPercent(degraded, 1)} of the responses were degraded. No criterion measures that.`,
          )
        : []),
      ...finding(
        growing,
        `A backlog that no requirement limits keeps growing${where}: ${cell[growing]?.growingBacklog ?? ""}.`,
      ),
    ];
  });
  return [...requirements, ...fragile, ...others];
}

/** Returns what limits the validity of the results. */
function notesOf(result: StudyResult): string[] {
  const { plan, seeds, candidates, columns } = result;
  const caveats = candidates.flatMap((one) =>
    plan.scenarios.flatMap((scenario, index) => {
      const cell = `${quote(one)} in ${quote(scenario)}`;
      const outcomes = one.outcomes.filter((_, at) => columns[at]!.scenario === index);
      const skipped = one.runs[index]!.flatMap(({ skippedFault }) => skippedFault ?? []);
      const transient = outcomes
        .flatMap((outcome) =>
          outcome.long === undefined || outcome.transient !== undefined
            ? [outcome, ...outcome.observations]
            : [],
        )
        .find((observation) => observation.transient !== undefined)?.transient;
      const isChecked = one.runs[index]!.some(({ checks }) => Object.values(checks).includes("valid"));
      const weak = isChecked ? describeWeakTest(one.runs[index]!) : undefined;
      return [
        ...(weak === undefined ? [] : [{ cell, text: `The checks can pass by chance: ${weak}.` }]),
        ...(skipped.length === 0
          ? []
          : [{ cell, text: `In ${pluralize(skipped.length, "run")}, ${skipped[0]!}.` }]),
        ...(transient === undefined
          ? []
          : [{ cell, text: `Longer runs can give other values: ${transient}.` }]),
        ...one.outcomes.flatMap(({ reason, status, tooFew }, at) => {
          const { scenario: own, metric } = columns[at]!;
          if (own !== index) return [];
          const { parts = [], limit } = columns[at]!;
          const isUntested =
            parts.some((part) => part.limit === undefined && !isCostMetric(part.metric!)) ||
            (metric !== undefined && isFractionMetric(metric) && (limit === 0 || limit === 1));
          if (status === "met" && isUntested)
            return {
              cell,
              text: `${columns[at]!.label} held in these runs, but the sample may be too small to show rare failures. To check the sample size, use a direct limit below 100%, such as metric(availability) > 99.9%.`,
            };
          if (tooFew !== undefined)
            return {
              cell,
              text: `${metric!} needs ${pluralize(tooFew.required, "successful request")} per run to be compared; with fewer, it tends to be too low.`,
            };
          return reason === undefined || status !== undefined ? [] : { cell, text: `${metric!}: ${reason}.` };
        }),
      ];
    }),
  );
  const signatures = Map.groupBy(candidates, ({ runs, outcomes }) =>
    JSON.stringify([runs, outcomes.map(({ long }) => long?.value)]),
  );
  const inert = Map.groupBy(
    result.points.flatMap((point) => (point.kind === "setting" && point.effects.length === 0 ? point : [])),
    ({ setting, isUndecided }) =>
      isUndecided
        ? `The runs do not show the effect of ${setting}`
        : `A small change of ${setting} has no effect that exceeds both the noise and 1%`,
  );
  return [
    ...(seeds < MIN_COMPARED_SEEDS
      ? [
          `With fewer than ${MIN_COMPARED_SEEDS} seeds, differences cannot be told from noise, so nothing is compared.`,
        ]
      : Array.from(inert, ([text, points]) => {
          const where =
            candidates.length === 1
              ? ""
              : ` in ${listOf(points.map(({ candidate }) => candidates[candidate]!))}`;
          return `${text}${where}.`;
        })),
    ...Array.from(signatures.values()).flatMap((same) =>
      same.length < 2
        ? []
        : `${listOf(same)} gave identical runs, so the settings in which they differ had no effect.`,
    ),
    ...Array.from(
      Map.groupBy(caveats, ({ text }) => text),
      ([text, all]) => `${formatList(all.map(({ cell }) => cell))}: ${text}`,
    ),
    ...plan.warnings,
  ];
}
