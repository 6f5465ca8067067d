/** The sections of a postmortem that rest on counterfactual runs: the factors, and the mitigations tried. */
import { formatWordList, groupDigits, pluralize, sum } from "../../base/index.ts";
import {
  addedHarms,
  alsoWithout,
  effectsOf,
  harmOf,
  MIN_EFFECT,
  partsOf,
  type Candidate,
  type Counterfactual,
  type HarmEffect,
  type IncidentAnalysis,
  type Removal,
} from "../../experiments/index.ts";
import {
  BAD_REQUESTS,
  BLOCKED_CLIENTS,
  FAILED_REQUESTS,
  headlineWithSpan,
  startsWith,
  type Diagnosis,
  type Harm,
  type Impact,
} from "../../scenario/index.ts";
import { aside, blank, list, table } from "../document.ts";
import { badPeriodOf, badPeriodsOf, endsInOutage } from "./impact.ts";
import { variantOf, type Incident } from "./incident.ts";

const MAX_ONSET_ERROR_US = 1_000_000;
const MAX_NAMED_PARTS = 3;

type TriedMitigation = IncidentAnalysis["mitigations"][number];

/**
 * Returns the removals that lower a harm: the faults, which are the trigger, the settings without which one of those
 * has no effect, and the others. `masked` has the sets that extend one of those with something that changes little alone.
 */
export function factorsOf(
  incident: Incident,
): Record<"triggers" | "preconditions" | "factors" | "masked", Removal[]> {
  const confirmed = incident.analysis.removals.filter(
    (one) => isEffective(one) && !isSafeguard(incident, one) && !isMixed(one),
  );
  const isTrigger = ({ candidates }: Removal): boolean => candidates.some(({ kind }) => kind === "fault");
  // A setting is a factor if changing it lets the system tolerate a fault, but not if that only rejects a command.
  const commands = confirmed
    .filter(isTrigger)
    .flatMap(({ candidates }) => candidates.filter(({ isAction }) => isAction));
  const isPrecondition = ({ candidates, skippedEntries }: Removal): boolean =>
    candidates.every(({ kind }) => kind === "setting") &&
    commands.some(({ entries }) => entries?.every((entry) => skippedEntries.includes(entry)));
  // Of several values for one setting, the most effective that leaves the trigger intact stands for it.
  const names = new Set(confirmed.map(nameOf));
  const best = Array.from(
    Map.groupBy(
      confirmed.filter((one) => !includesAny(one, names)),
      nameOf,
    ).values(),
    (same) =>
      same.toSorted(
        (a, b) =>
          Number(isPrecondition(a)) - Number(isPrecondition(b)) ||
          remainderOf(incident, a) - remainderOf(incident, b),
      )[0]!,
  );
  const all = withoutNested(best, "lower");
  const masked = all.filter(
    ({ candidates }) => candidates.length > 1 && candidates.some(({ name }) => names.has(name)),
  );
  const distinct = all.filter((one) => !masked.includes(one));
  const withoutConfirmed = ({ candidates, ...rest }: Removal): Removal[] => {
    const [known, own] = [true, false].map((is) => candidates.filter(({ name }) => names.has(name) === is));
    return own!.length === 0 ? [] : [{ ...rest, candidates: own!.map((one) => alsoWithout(one, known!)) }];
  };
  return {
    masked: masked.flatMap(withoutConfirmed),
    triggers: distinct.filter(isTrigger),
    preconditions: distinct.filter(isPrecondition),
    factors: distinct.filter((one) => !isTrigger(one) && !isPrecondition(one)),
  };
}

/**
 * Returns the triggers that only add to the harm of another: for each harm that one lowers, most of that harm remains
 * without it, but not without the other. An operator's restart is an example. The fault that starts a period of
 * failures is never minor, and neither is one that makes it last until the end.
 */
export function minorTriggersOf({ analysis }: Incident, triggers: readonly Removal[]): Removal[] {
  const causesMost = ({ impact }: Removal, id: string): boolean =>
    2 * (harmOf(impact, id)?.value ?? Infinity) < harmOf(analysis.impact, id)!.value;
  const endsOutage = ({ impact }: Removal): boolean =>
    endsInOutage(analysis.impact) && (impact === undefined || !endsInOutage(impact));
  const startOf = ({ candidates }: Removal): number => Math.min(...candidates.map(({ atUs = 0 }) => atUs));
  const startsOutage = (one: Removal): boolean =>
    badPeriodsOf(analysis.impact).some(
      // A period is measured in bins, and can begin with a request that was sent just before its fault.
      ({ fromUs }) =>
        startOf(one) <= fromUs + MAX_ONSET_ERROR_US &&
        triggers.every((other) => startOf(other) <= startOf(one) || startOf(other) > fromUs),
    );
  return triggers.filter(
    (one) =>
      !startsOutage(one) &&
      !endsOutage(one) &&
      effectsOf(one, "lower").every(
        ({ id }) =>
          harmOf(analysis.impact, id)!.span?.isTail === true ||
          (!causesMost(one, id) && triggers.some((other) => causesMost(other, id))),
      ),
  );
}

/**
 * Keeps one of a mechanism and a setting in it, such as `healthCheck` and `healthCheck.endpoint`. The setting is more
 * specific, so it stays unless the mechanism explains a further harm.
 */
function withoutNested(removals: readonly Removal[], direction: HarmEffect["direction"]): Removal[] {
  const countOf = (one: Removal): number => effectsOf(one, direction).length;
  const depthOf = ({ candidates }: Removal): number => candidates[0]!.path?.length ?? 0;
  const kept: Removal[] = [];
  for (const one of removals.toSorted((a, b) => countOf(b) - countOf(a) || depthOf(b) - depthOf(a)))
    if (!kept.some((other) => areNested(one, other))) kept.push(one);
  return removals.filter((one) => kept.includes(one));
}

/** Returns whether two removals each change one setting, of which one is or contains the other. */
function areNested(...removals: readonly [Removal, Removal]): boolean {
  const [a, b] = removals.map(({ candidates }) =>
    candidates.length === 1 ? candidates[0]!.path : undefined,
  );
  return a !== undefined && b !== undefined && (startsWith(a, b) || startsWith(b, a));
}

/** Returns whether a removal changes several settings, of which one is among `names`. It then adds no factor. */
function includesAny({ candidates }: Removal, names: ReadonlySet<string>): boolean {
  return candidates.some(({ settings = [] }) => settings.some((name) => names.has(name)));
}

/** Returns whether a setting protects correctness. Such a setting is not a factor, even if it costs availability. */
function isSafeguard({ harms }: Incident, { candidates, impact }: Removal): boolean {
  return (
    candidates.every(({ kind }) => kind === "setting") &&
    !harms.some(({ isUnsafe }) => isUnsafe) &&
    impact?.harms.some(({ isUnsafe, isSignificant }) => isUnsafe && isSignificant) === true
  );
}

/** Returns whether an operator's action lowers one harm and causes another, as a purge that ends a crash loop does. */
export function isMixed(removal: Removal): boolean {
  return (
    removal.candidates.every(({ isAction }) => isAction) &&
    isEffective(removal) &&
    effectsOf(removal, "higher").some(
      ({ id }) => !isPart(removal, id) && harmOf(removal.impact, id)!.isLatent !== true,
    )
  );
}

function isPart({ impact }: Counterfactual, id: string): boolean {
  return harmOf(impact, id)?.partOf !== undefined;
}

function nameOf({ candidates }: Removal): string {
  const names = candidates.map(({ name }) => name);
  return names.length === 1 ? names[0]! : `${formatWordList(names)}, removed together`;
}

export function causesSection(incident: Incident): string[] {
  const { doc, analysis, observed, run } = incident;
  const { triggers, preconditions, factors, masked } = factorsOf(incident);
  const causes = [...triggers, ...preconditions, ...factors, ...masked];
  const listed = new Set(causes.flatMap(({ candidates }) => candidates.map(({ name }) => name)));
  const others = analysis.removals.filter(
    (one) =>
      !includesAny(one, listed) &&
      !(one.isIdentical && one.candidates.every(({ mayBeDefault }) => mayBeDefault)) &&
      one.candidates.every(({ name }) => !listed.has(name)) &&
      !(roleOf(one) === "chance" && causes.some((cause) => areNested(one, cause))),
  );
  const {
    helpful = [],
    mixed = [],
    safeguard = [],
    chance = [],
    unknown = [],
    neutral = [],
  } = Object.fromEntries(
    Map.groupBy(others, (one) => (isSafeguard(incident, one) ? "safeguard" : roleOf(one))),
  );
  const reshaping = neutral.filter((one) => changesFailures(analysis.impact, one));
  const tableOf = (heading: string, removals: readonly Removal[]): string[] =>
    table(
      [heading, "Without it", "Other seeds"],
      removals.map((one) => [
        describeRemoval(incident, one),
        outcomeOf(incident, one),
        agreementOf(incident, one),
      ]),
    );
  const linked = (removals: readonly Removal[]): string[] => {
    // The faults of a long list are removed in groups, which share one line.
    const faults = removals.some(({ candidates }) => candidates[0]!.parts !== undefined)
      ? removals.filter(({ candidates }) => candidates[0]!.entries !== undefined)
      : [];
    const count = sum(faults.map(({ candidates }) => candidates[0]!.entries!.length));
    const line = (text: string, { set }: Removal): string => doc.link(text, variantOf(incident, set));
    const groups = `${groupDigits(count)} scheduled faults, removed in ${pluralize(faults.length, "group")} of consecutive ones`;
    return list([
      ...faults.slice(0, 1).map((first) => line(groups, first)),
      ...removals
        .filter((one) => !faults.includes(one))
        .map((one) => line(nameOf(one) + alternativeOf(one.candidates), one)),
    ]);
  };
  const { diagnosis } = observed.report;
  const hasFaults = analysis.removals.some(({ candidates }) => candidates[0]!.kind === "fault");
  return [
    "## Trigger and contributing factors",
    `A factor is listed only if a run without it does less harm, both with the incident's seed and with other seeds. A difference is ignored if it is under a tenth of the impact${partsOf(analysis.impact).some(({ span }) => span !== undefined) ? " and under half of the impact of each period" : ""}. A change in traffic is ignored if the failure rate stays the same. Timeouts and TTLs are compared with their defaults. Other quantities are varied only if the scenario suggests another value. ${recurrenceOf(incident)}`,
    ...scopeOf(incident),
    "### Trigger",
    ...orElse(
      tableOf("Fault", triggers),
      hasFaults ? "No fault is confirmed as the trigger." : "The scenario has no fault or load change.",
    ),
    ...(triggers.some(({ candidates }) => candidates.some(({ parts }) => parts !== undefined))
      ? [
          "The faults of a group were not tested one by one, because no part of it matters alone, or because that would take too many runs.",
        ]
      : []),
    "### Contributing factors",
    ...orElse(tableOf("Factor", factors), "No rule, policy or setting is confirmed as a factor."),
    ...(diagnosis === undefined || !isAboutIncident(diagnosis, incident, triggers)
      ? []
      : ["### Mechanism", doc.cite(describeMechanism(diagnosis, incident), run)]),
    ...titled(
      [
        "### Masked or minor causes",
        "Removing only one of these has no confirmed effect. Each does harm in a run without the causes above, and may have done a little in the incident.",
      ],
      table(
        ["Candidate", "With it", "Without it", "Other seeds"],
        masked.map((one) => [
          describeRemoval(incident, one),
          outcomeOf(incident, { ...one, ...one.reference, effects: [] }),
          outcomeOf(incident, one),
          agreementOf(incident, one),
        ]),
      ),
    ),
    ...titled(["### Actions that traded one harm for another"], tableOf("Action", mixed)),
    ...titled(["### What limited the harm"], tableOf("Action or setting", withoutNested(helpful, "higher"))),
    ...titled(
      ["### Not established as factors"],
      [
        ...titled(
          ["These are preconditions of the trigger, which has no effect without them:"],
          linked(preconditions),
        ),
        ...titled(
          ["Without any one of these, the incident's harms are about the same, relative to the traffic:"],
          linked(neutral.filter((one) => !reshaping.includes(one))),
        ),
        ...titled(
          ["These decide whether requests fail or keep waiting, but not how many are affected:"],
          table(
            ["Candidate", "Failed requests with it", "Without it"],
            reshaping.map((one) => [
              describeRemoval(incident, one),
              doc.link(groupDigits(analysis.impact.requests.failed), run),
              doc.link(groupDigits(one.impact!.requests.failed), variantOf(incident, one.set)),
            ]),
          ),
        ),
        ...titled(["Without one of these, a check fails or writes are lost:"], tableOf("Setting", safeguard)),
        ...titled(
          ["These change the incident's run, but the other seeds do not rule out chance:"],
          tableOf("Candidate", chance),
        ),
        ...titled(
          ["The effect of these is unknown, because the scenario cannot be evaluated without them:"],
          linked(unknown),
        ),
      ],
    ),
    blank("Why were these conditions in place? The simulation shows only what the scenario models."),
  ];
}

/** Returns whether a setting turns most bad requests from slow into failed ones or the reverse, as a timeout can. */
function changesFailures(incident: Impact, { impact, candidates }: Removal): boolean {
  if (impact === undefined || candidates.some(({ kind }) => kind === "fault" || kind === "load"))
    return false;
  const [before, after] = [incident, impact].map((one) => harmOf(one, BAD_REQUESTS)!.value) as [
    number,
    number,
  ];
  const change = Math.abs(impact.requests.failed - incident.requests.failed);
  return (
    badPeriodOf(incident) !== undefined &&
    Math.abs(after - before) < MIN_EFFECT * before &&
    2 * change >= before
  );
}

/** Warns that the tests say nothing about the findings that no harm measures. */
function scopeOf({ doc, analysis, observed, harms, run }: Incident): string[] {
  const { summary, recovery } = observed.report;
  const isLasting = harms.some(({ isOngoing }) => isOngoing) || endsInOutage(analysis.impact);
  const open = [
    ...[summary, ...summary.others].filter(({ status }) => status === "unknown"),
    ...(recovery?.kind === "not-recovered" && !isLasting ? [{ title: "No recovery" }] : []),
  ];
  const titles = open.map(({ title }) => `"${title}"`);
  const text = `The tests compare only the harms under Impact. A fault or setting that is cleared below can still matter for these findings: ${formatWordList(titles)}.`;
  return [
    ...(open.length === 0 ? [] : [doc.cite(text, run)]),
    ...(isLasting
      ? [
          "The run ends during the incident, so a setting that prevents the recovery can be cleared by mistake. To test that, increase `run.until`.",
        ]
      : []),
  ];
}

/** A diagnosis names the faults that coincide with the failures, which the counterfactual runs can clear. */
function describeMechanism(diagnosis: Diagnosis, { analysis: { removals, impact } }: Incident): string {
  const text = `${headlineWithSpan(diagnosis)}. ${diagnosis.detail}`;
  const labelsOf = (some: readonly Removal[]): string[] =>
    some.flatMap(({ candidates }) => candidates.flatMap(({ label }) => label ?? []));
  const isUnsafe = (id: string): boolean => harmOf(impact, id)?.isUnsafe === true;
  const matters = (one: Removal): boolean => !one.isDecided || one.effects.some(({ id }) => !isUnsafe(id));
  const relevant = new Set(labelsOf(removals.filter(matters)));
  const cleared = new Set(labelsOf(removals).filter((one) => !relevant.has(one) && text.includes(one)));
  const names = formatWordList([...cleared]);
  return [
    text,
    ...(cleared.size === 0 ? [] : [`Counterfactual runs do not confirm ${names} as a cause of this.`]),
    badPeriodsOf(impact).length > 1
      ? "These measurements cover a part of the incident. Its other failures can have another mechanism."
      : "These measurements may cover only a part of the incident.",
  ].join(" ");
}

/** The diagnosis describes the run's main congestion, which can be separate from its harms. */
function isAboutIncident(
  { path, fromUs, toUs, isOngoing }: Diagnosis,
  { analysis, harms }: Incident,
  triggers: readonly Removal[],
): boolean {
  const period = badPeriodOf(analysis.impact);
  if (path.length === 0) return fromUs < (period?.toUs ?? 0);
  if (period !== undefined && fromUs <= period.toUs && toUs >= period.fromUs) return true;
  if (harms.some(({ atUs = -1 }) => atUs >= fromUs && atUs <= toUs)) return true;
  if (isOngoing && harms.some((harm) => harm.isOngoing === true)) return true;
  // Otherwise, the congestion belongs to the latest fault before its end.
  const latestOf = (removals: readonly Removal[]): number =>
    removals
      .flatMap(({ candidates }) => candidates.flatMap(({ kind, atUs = 0 }) => (kind === "fault" ? atUs : [])))
      .reduce((latest, atUs) => (atUs < toUs ? Math.max(latest, atUs) : latest), -1);
  return triggers.length === 0 || latestOf(triggers) >= Math.max(0, latestOf(analysis.removals));
}

export function roleOf(removal: Removal): "mixed" | "helpful" | "chance" | "unknown" | "neutral" {
  if (isMixed(removal)) return "mixed";
  if (effectsOf(removal, "higher").length > 0) return "helpful";
  if (removal.effects.length > 0) return "chance";
  return removal.isDecided ? "neutral" : "unknown";
}

function recurrenceOf({ doc, analysis: { otherSeeds, recurringSeeds }, run }: Incident): string {
  const count = doc.link(`${recurringSeeds.length} of ${otherSeeds.length}`, {
    ...run,
    seed: recurringSeeds[0] ?? otherSeeds[0]!,
  });
  return `The incident recurs with ${count} other seeds.`;
}

function describeRemoval(incident: Incident, removal: Removal): string {
  const { doc, run } = incident;
  return (
    doc.cite(nameOf(removal), run) +
    doc.cite(alternativeOf(removal.candidates), variantOf(incident, removal.set))
  );
}

function alternativeOf([candidate]: readonly Candidate[]): string {
  return candidate!.instead === undefined ? "" : aside(`compared with ${candidate!.instead}`);
}

/** Returns the mitigations, best first. */
export function rankedMitigations(incident: Incident): TriedMitigation[] {
  const rankOf = (one: TriedMitigation): number => VERDICTS.indexOf(verdictOf(incident, one));
  return incident.analysis.mitigations.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || remainderOf(incident, a) - remainderOf(incident, b),
  );
}

/** From best to worst. */
const VERDICTS = [
  "Prevents the incident",
  "Reduces the harm",
  "Reduces only some harms",
  "Trades one harm for another",
  "Better in this run, but not confirmed",
  "No effect",
  "No clear effect",
  "Never engaged",
  "Worse in this run, but not confirmed",
  "Unknown",
  "Makes it worse",
] as const;

export function isEffective(mitigation: Counterfactual): boolean {
  return effectsOf(mitigation, "lower").length > 0;
}

/** Returns the harms that none of `causes` is confirmed to lower, and the outages that are about the same without each. */
export function unexplainedHarms({ analysis, harms }: Incident, causes: readonly Counterfactual[]): Harm[] {
  const ids = new Set(
    causes.flatMap((one) =>
      effectsOf(one, "lower").map(({ id }) => harmOf(analysis.impact, id)!.partOf ?? id),
    ),
  );
  const parts = partsOf(analysis.impact).filter(
    ({ id, value, partOf, span, traffic }) =>
      // Closed-loop clients that hang later instead have the same number of bad requests.
      traffic?.hasClosedLoop !== true &&
      span !== undefined &&
      span.isTail !== true &&
      ids.has(partOf!) &&
      causes.every(({ impact }) => (harmOf(impact, id)?.value ?? value) > (1 - MIN_EFFECT) * value),
  );
  return [...harms.filter(({ id }) => !ids.has(id)), ...parts];
}

export function verdictOf({ harms, analysis }: Incident, tried: TriedMitigation): (typeof VERDICTS)[number] {
  if (tried.whyUnengaged !== undefined) return "Never engaged";
  const isWorse =
    effectsOf(tried, "higher").length > 0 || addedHarms(analysis.impact, tried.impact).length > 0;
  if (isEffective(tried)) {
    if (isWorse) return "Trades one harm for another";
    if (tried.isHarmless && tried.isDecided) return "Prevents the incident";
    const isLower = (id: string): boolean =>
      tried.effects.some((one) => one.id === id && one.direction === "lower");
    // Clients that are no longer blocked send more requests, so the numbers of bad ones are not comparable.
    const isReduced = ({ id }: Harm): boolean =>
      isLower(id) || (id === BAD_REQUESTS && isLower(BLOCKED_CLIENTS));
    return harms.every(isReduced) ? "Reduces the harm" : "Reduces only some harms";
  }
  if (effectsOf(tried, "higher").length > 0) return "Makes it worse";
  if (tried.effects.length === 0) {
    if (!tried.isDecided) return "Unknown";
    if (isWorse) return "Worse in this run, but not confirmed";
    const isSame =
      harms.every(({ id, value }) => harmOf(tried.impact, id)?.value === value) &&
      tried.impact!.requests.failed === analysis.impact.requests.failed;
    return isSame ? "No effect" : "No clear effect";
  }
  const isBetter = tried.effects.every(({ direction }) => direction === "lower");
  return `${isBetter ? "Better" : "Worse"} in this run, but not confirmed`;
}

export function mitigationsSection(incident: Incident): string[] {
  const { doc } = incident;
  const rows = rankedMitigations(incident).map((one) => {
    const run = variantOf(incident, one.set);
    const name =
      one.change === ""
        ? doc.cite(one.name, run)
        : `**${doc.cite(one.name, run)}**: ${doc.cite(one.change, run)}`;
    const outcome =
      one.whyUnengaged === undefined ? outcomeOf(incident, one) : doc.link(one.whyUnengaged, run);
    const verdict = verdictOf(incident, one);
    const baseline = incident.harms.map(({ text }) => doc.link(text, incident.run)).join("; ");
    // Closed-loop clients send a different number of requests in each run, so the failures alone can mislead.
    const { requests } = incident.analysis.impact;
    const successes =
      requests.hasClosedLoop && one.impact !== undefined
        ? `; ${doc.link(pluralize(one.impact.requests.good, "good request"), run)} against ${doc.link(groupDigits(requests.good), incident.run)}`
        : "";
    const failed = one.impact?.requests.failed ?? requests.failed;
    const failures =
      failed === requests.failed || requests.slow + one.impact!.requests.slow === 0
        ? ""
        : `; ${doc.link(pluralize(failed, "failure"), run)} against ${doc.link(groupDigits(requests.failed), incident.run)}`;
    const comparison =
      verdict === "No clear effect" ? aside(`without it: ${baseline}`) + failures + successes : "";
    return [name, `${verdict}: ${outcome}${comparison}`, agreementOf(incident, one)];
  });
  const hasUnengaged = incident.analysis.mitigations.some(({ whyUnengaged }) => whyUnengaged !== undefined);
  return [
    "## Mitigations tried",
    ...orElse(
      titled(
        [
          `Each is a run of the same scenario with one change. Other seeds are run only if a harm of the incident differs clearly with its own seed.${hasUnengaged ? " A mitigation that never engaged may still help with other values." : ""}`,
        ],
        table(["Mitigation", "Result", "Other seeds"], rows),
      ),
      "No standard mitigation applies, and the scenario suggests none. To try one, add it as the `with` of a claim.",
    ),
  ];
}

/** Adds up the fractions of the incident's harms that remain in a run. */
function remainderOf({ harms, analysis }: Incident, { impact }: Counterfactual): number {
  const failures = partsOf(analysis.impact).filter(({ id }) => id === FAILED_REQUESTS);
  return sum([...harms, ...failures].map(({ id, value }) => (harmOf(impact, id)?.value ?? value) / value));
}

/** Describes the incident's harms in another run, and the harms that are new there. */
export function outcomeOf(incident: Incident, change: Counterfactual): string {
  const { doc, harms, analysis } = incident;
  const { set, impact } = change;
  const run = variantOf(incident, set);
  const reference = change.reference ?? { set: [], impact: analysis.impact };
  if (impact === undefined) return doc.link("the run exceeds a limit", run);
  const shown = impact.harms.filter(
    ({ id, isSignificant }) => isSignificant || harms.some((one) => one.id === id),
  );
  const unknown = harms.filter(({ id }) => harmOf(impact, id) === undefined);
  const named = notableEffects(change).flatMap(({ id }) =>
    isPart(change, id) ? harmOf(reference.impact, id)! : [],
  );
  return [
    ...shown
      .filter(
        ({ text }) => !named.slice(0, MAX_NAMED_PARTS).some(({ id }) => harmOf(impact, id)!.text === text),
      )
      .map(
        ({ id, text, value, isSignificant }) =>
          doc.link(text, run) +
          (id === BAD_REQUESTS && value > 0 && !isSignificant ? aside("too few to be an incident") : ""),
      ),
    ...named
      .slice(0, MAX_NAMED_PARTS)
      .map(
        ({ id, value }) =>
          doc.link(harmOf(impact, id)!.text, run) +
          aside(`was ${doc.link(groupDigits(value), variantOf(incident, reference.set))}`),
      ),
    ...(named.length > MAX_NAMED_PARTS ? ["and more"] : []),
    ...(impact.requests.stuck > 0 && analysis.impact.requests.stuck === 0
      ? [doc.link(`${pluralize(impact.requests.stuck, "request")} still waiting at the end`, run)]
      : []),
    ...unknown.map(
      ({ text }) => `${doc.link("no result", run)} to compare with ${doc.link(text, incident.run)}`,
    ),
  ].join("; ");
}

/** Omits the effects on parts of a harm that the effect on its total covers. */
function notableEffects({ effects, impact }: Counterfactual): HarmEffect[] {
  return effects.filter(({ id, direction, isConfirmed }) => {
    const total = effects.find((one) => one.id === harmOf(impact, id)!.partOf);
    return direction !== total?.direction || (isConfirmed && !total.isConfirmed);
  });
}

/** Describes the test with other seeds: for each confirmed effect, or else for the first effect. */
function agreementOf(incident: Incident, tried: Counterfactual): string {
  const { doc, harms, analysis } = incident;
  if (tried.effects.length === 0) return "Not run";
  const notable = notableEffects(tried);
  const confirmed = notable.filter(({ isConfirmed }) => isConfirmed);
  const shown =
    confirmed.length > 0
      ? confirmed.toSorted((a, b) => Number(a.direction === "higher") - Number(b.direction === "higher"))
      : notable.slice(0, 1);
  const sentences = Array.from(Map.groupBy(shown, describeAgreement), ([predicate, same]) => {
    const added = addedHarms(analysis.impact, tried.impact);
    const names = same.map(
      ({ id }) => (added.find((one) => one.id === id) ?? harmOf(analysis.impact, id)!).text,
    );
    const isAll =
      same.length === shown.length &&
      same.length === harms.length &&
      harms.every(({ id }) => same.some((one) => one.id === id));
    // The text of a harm can be a noun phrase or a clause, so it stays outside the sentence.
    return `The harm ${predicate}${isAll ? "" : aside(`applies to: ${names.join("; ")}`)}`;
  });
  return doc.link(sentences.join(". "), { ...variantOf(incident, tried.set), seed: analysis.otherSeeds[0]! });
}

function describeAgreement({ direction, seeds, agreeing, opposing, recurring }: HarmEffect): string {
  const outOf = (count: number, total: number): string =>
    count === total && total > 1 ? `all ${total}` : `${count} of ${total}`;
  const opposite =
    opposing === 0 ? "" : `, and ${direction === "lower" ? "higher" : "lower"} with ${opposing}`;
  // A change cannot lower a harm that does not occur.
  const text =
    direction === "higher" || recurring === seeds || agreeing > recurring
      ? `is ${direction} with ${outOf(agreeing, seeds)} seeds`
      : `recurs with ${recurring} of ${seeds} seeds${recurring === 0 ? "" : `; it is lower with ${outOf(agreeing, recurring)}`}`;
  const ties = (text.startsWith("is") ? seeds : recurring) - agreeing - opposing;
  return text + opposite + (ties > 0 ? `, and about the same with ${ties}` : "");
}

/** Puts `heading` before some blocks, unless there are none. */
function titled(heading: readonly string[], blocks: readonly string[]): string[] {
  return blocks.length === 0 ? [] : [...heading, ...blocks];
}

function orElse(blocks: readonly string[], text: string): readonly string[] {
  return blocks.length === 0 ? [text] : blocks;
}
