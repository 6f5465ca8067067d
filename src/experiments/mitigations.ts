import { assert, formatInputError } from "../base/index.ts";
import {
  createRun,
  plannedFaults,
  successesOverTime,
  type MarkedFault,
  type RunResult,
  type Scenario,
  type SuccessesOverTime,
} from "../scenario/index.ts";
import { variedLoad } from "./load-question.ts";
import { readCombination, type SweepSet, type SweepSource } from "./sweep/sweep.ts";

/** A change that a lesson says something of: whether a system comes back with it. */
export interface Remedy {
  readonly description: string;
  readonly set: SweepSet;
  /** When the change is made; for one that is there from the start, when the last fault begins. */
  readonly atUs: number;
  /** True for a setting that applies to the whole run. */
  readonly isFromStart?: boolean;
}

export interface Remedies {
  /** The document that they are changes of: the asked one, or that of the next lesson. */
  readonly source: SweepSource;
  readonly isNext: boolean;
  /** Of the document. */
  readonly seed: string;
  /** Requests a second. */
  readonly load: number;
  readonly list: readonly Remedy[];
}

/** One run with a remedy, or without. */
export interface RemedyRun {
  /** The same verdict as in a single run with these settings. */
  readonly recovery: RunResult["recovery"];
  readonly untilUs: number;
  readonly answered: SuccessesOverTime;
  /** Since the remedy: operations, those that were not answered, and attempts after the first. */
  readonly asked: number;
  readonly errors: number;
  readonly retries: number;
}

/**
 * The remedies among a document's claims; where it has none, those of the next lesson, if that is about the same systems under the
 * same load. Undefined where there are none.
 */
export function readRemedies(source: SweepSource, next?: SweepSource): Remedies | undefined {
  const asked = readCombination(source, []);
  // With settings that the lesson was not written for.
  if (!asked.ok) return undefined;
  const scenario = asked.value;
  const load = variedLoad(scenario);
  if (!load.ok) return undefined;
  const common = { seed: scenario.seed, load: load.value.load };
  const own = remediesOf(source, scenario, load.value.parameter);
  if (own.length > 0) return { ...common, source, isNext: false, list: own };
  if (next === undefined) return undefined;
  const same = { ...next, set: [...next.set, [load.value.path, `${common.load}/s`] as const] };
  const other = readCombination(same, []);
  if (!other.ok || systemsOf(other.value) !== systemsOf(scenario)) return undefined;
  const list = remediesOf(same, other.value, load.value.parameter);
  return list.length === 0 ? undefined : { ...common, source: same, isNext: true, list };
}

/** Runs it to its end. `seed`: the same for all that are compared. */
export function runRemedy(source: SweepSource, { set, atUs }: Remedy, seed: string): RemedyRun {
  const counts = ["operations", "operations-ok", "attempts", "operations-in-flight"].map(
    (name) => `${name} from ${atUs / 1e6}s`,
  );
  const measured = [
    ["checks", "[]"],
    ["claims", "[]"],
    ["metrics", JSON.stringify(counts)],
  ] as const;
  const run = createRun(read({ ...source, set: [...source.set, ...set, ...measured] }), {
    seed,
    trace: "off",
    record: "least",
    analyzesRecovery: true,
  });
  while (run.advance({ maxEvents: Infinity }) === "running");
  const { metrics, recovery } = run.result();
  const [asked, ok, attempts, inFlight] = counts.map((name) => metrics[name] ?? 0) as [
    number,
    number,
    number,
    number,
  ];
  const answered = successesOverTime(run.cluster);
  assert(answered !== undefined, "a run that only counts has its operations in bins");
  return {
    recovery,
    untilUs: run.cluster.spec.untilUs,
    answered,
    asked,
    errors: asked - ok - inFlight,
    retries: Math.max(0, attempts - asked),
  };
}

/** Claims on coming back with other settings than the load. */
function remediesOf(source: SweepSource, scenario: Scenario, load: string): Remedy[] {
  const usual = strikes(scenario);
  const known = new Set(usual.map(signOf));
  const isAbout = (description: string): boolean =>
    scenario.document.claims?.some(
      (claim) => claim.description === description && /recovered|recovery-time/.test(claim.expect),
    ) ?? false;
  return scenario.claimsElsewhere
    .filter(
      ({ description, set }) =>
        set.length > 0 && set.every(([name]) => name !== load) && isAbout(description),
    )
    .map(({ description, set }) => {
      const added = strikes(read({ ...source, set: [...source.set, ...set] })).filter(
        (fault) => !known.has(signOf(fault)),
      );
      const times = (added.length > 0 ? added : usual.slice(-1)).map(({ atUs }) => atUs);
      return { description, set, atUs: Math.min(...times), isFromStart: added.length === 0 };
    });
}

function strikes(scenario: Scenario): readonly MarkedFault[] {
  return plannedFaults(scenario, scenario.seed).filter(({ disabled }) => !disabled);
}

const signOf = ({ atUs, text }: MarkedFault): string => `${atUs} ${text}`;

const systemsOf = ({ document }: Scenario): string => JSON.stringify([document.services, document.clients]);

/** Settings that a checked document names itself can be read. */
function read(source: SweepSource): Scenario {
  const scenario = readCombination(source, []);
  assert(scenario.ok, scenario.ok ? "" : scenario.error.map(formatInputError).join("\n"));
  return scenario.value;
}
