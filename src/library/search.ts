/** Library functions that search for violations. */
import * as z from "zod";
import { InvalidInputError } from "../base/index.ts";
import {
  formatScenarioYaml,
  MAX_MODEL_STATES,
  ModelChecker,
  whyNotCheckable,
  FUZZ_JOBS,
  Fuzzer,
  modelCheckVerdict,
  propertiesToFuzz,
  RESERVED_BY_FUZZ,
  shrinkFailure,
  fuzzTargetOf,
  whyInconclusive,
  type ModelCheckResult as ModelCheckerResult,
  type Failure,
} from "../experiments/index.ts";
import type { Verdict } from "../scenario/index.ts";
import { batchShape, runCountSchema, runInline, type BatchOptions } from "./experiments.ts";
import { invalid, parseOptions, seedSchema, unwrap } from "./options.ts";
import {
  parseSource,
  scenarioShape,
  withScenario,
  type ScenarioInput,
  type ScenarioOptions,
} from "./scenario-input.ts";

/** A shrunk scenario that violates at least one property. */
export interface Counterexample {
  /** The names of the violated properties. */
  readonly properties: readonly string[];
  readonly why: string;
  /** Virtual time of the violation, in microseconds. */
  readonly atUs: number;
  /**
   * The scenario as YAML. It declares that the violation is expected, so running it gives the verdict `valid` as long
   * as the violation still occurs.
   */
  readonly scenario: string;
  /**
   * False if shrinking stopped at its limit on the number of runs, in which case a smaller failing scenario may exist.
   */
  readonly isSmallest: boolean;
}

export interface FuzzOptions extends BatchOptions {
  /** Seed of the search. Default: 1. */
  readonly seed?: string | number;
  /** The maximum number of random test runs in which to look for a violation. Default: 1,000. */
  readonly maxRuns?: number;
  /** Continues after the first failure. Default: false. */
  readonly keepGoing?: boolean;
}

export interface FuzzResult {
  /** `valid` means that no run violated a property, which does not prove that none can. */
  readonly verdict: Verdict;
  /** The reason for an `unknown` verdict. */
  readonly why?: string;
  readonly runs: number;
  /** The names of the properties that were checked. */
  readonly properties: readonly string[];
  /** The scenario's checks that fuzzing does not evaluate, each with the reason. */
  readonly skippedChecks: Readonly<Record<string, string>>;
  readonly failures: readonly Counterexample[];
}

export interface ShrinkOptions extends ScenarioOptions {
  /** The maximum number of runs to spend on trying smaller scenarios. Default: 20,000. */
  readonly maxRuns?: number;
}

export interface ModelCheckOptions extends ScenarioOptions {
  /** The maximum number of states to explore. By default, only the scenario's memory limit bounds the search. */
  readonly maxStates?: number;
}

export interface ModelCheckResult extends ModelCheckerResult {
  readonly verdict: Verdict;
  /** The shortest violating execution, as a scenario in YAML. */
  readonly counterexample?: string;
}

/** Searches random faults and operations for a violation and shrinks it, like `lightcone fuzz`. */
export async function fuzz(scenario: ScenarioInput, options: FuzzOptions = {}): Promise<FuzzResult> {
  const parsed = parseOptions(
    {
      ...batchShape,
      seed: seedSchema.prefault(1),
      maxRuns: runCountSchema.default(1_000),
      keepGoing: z.boolean().default(false),
    },
    options,
  );
  return withScenario(scenario, parsed, function* (source) {
    const reserved = {
      ...RESERVED_BY_FUZZ,
      seed: "each trial has its own seed; use the seed option to change the seed of the search",
    };
    const target = fuzzTargetOf(parseSource(source, { reserved }));
    const properties = propertiesToFuzz(target);
    if (!properties.ok) throw invalid(source.file, properties.error);
    const search = new Fuzzer({
      target,
      seed: parsed.seed,
      runs: parsed.maxRuns,
      keepsGoing: parsed.keepGoing,
    });
    yield runInline(search, FUZZ_JOBS, parsed);
    const result = search.result();
    const hasFailed = result.failures.length > 0;
    const why = hasFailed ? undefined : whyInconclusive(result, properties.value);
    return {
      ...(why === undefined ? { verdict: hasFailed ? "invalid" : "valid" } : { verdict: "unknown", why }),
      runs: result.runs,
      properties: properties.value,
      skippedChecks: Object.fromEntries(target.skippedChecks),
      failures: result.failures.map(toCounterexample),
    };
  });
}

/**
 * Reduces a scenario that violates a check to a smaller one that still does, like `lightcone shrink`. It cannot be canceled once
 * shrinking has started.
 */
export async function shrink(scenario: ScenarioInput, options: ShrinkOptions = {}): Promise<Counterexample> {
  const parsed = parseOptions({ ...scenarioShape, maxRuns: runCountSchema.default(20_000) }, options);
  return withScenario(scenario, parsed, function* (source) {
    const loaded = parseSource(source);
    yield;
    return toCounterexample(unwrap(shrinkFailure(loaded, parsed.maxRuns)));
  });
}

/** Checks all interleavings within the scenario's bounds, like `lightcone model-check`. */
export async function modelCheck(
  scenario: ScenarioInput,
  options: ModelCheckOptions = {},
): Promise<ModelCheckResult> {
  const parsed = parseOptions(
    { ...scenarioShape, maxStates: z.int().min(1).max(MAX_MODEL_STATES).default(MAX_MODEL_STATES) },
    options,
  );
  return withScenario(scenario, parsed, function* (source) {
    const loaded = parseSource(source);
    const problem = whyNotCheckable(loaded);
    if (problem !== undefined)
      throw new InvalidInputError([{ file: loaded.file, line: 0, column: 0, problem }]);
    const checker = new ModelChecker(loaded);
    const limits = { states: parsed.maxStates, bytes: loaded.limits.memoryBytes };
    let stopReason;
    while ((stopReason = checker.advanceWithin(limits)) === undefined) yield;
    const result = checker.finish(stopReason);
    const { counterexample } = checker;
    return {
      verdict: modelCheckVerdict(result),
      ...result,
      ...(counterexample === undefined ? {} : { counterexample }),
    };
  });
}

function toCounterexample({ properties, why, atUs, data, isSmallest }: Failure): Counterexample {
  return { properties, why, atUs, scenario: formatScenarioYaml(data), isSmallest };
}
