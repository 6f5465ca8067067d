/** Library functions for a single run. */
import * as z from "zod";
import { clone, parseDuration } from "../base/index.ts";
import type { SweepSource } from "../experiments/index.ts";
import {
  createRun,
  estimateCapacity as estimate,
  isDeclaredVariant,
  singleRunRecording,
  type RunOptions,
  untriggeredSettings,
  warningsOf,
  withRegistry,
  withSimulatedValues,
  type Advance,
  type AdvanceLimits,
  type CapacityEstimate,
  type Param,
  type Run,
  type RunResult,
  type Scenario,
  type UntriggeredSetting,
} from "../scenario/index.ts";
import { EXPORT_FORMATS, exportFactsOf, exportParts, type ExportFormat } from "../session/index.ts";
import { toLibraryError } from "./errors.ts";
import { invalid, parseOptions, seedSchema } from "./options.ts";
import {
  parseSource,
  scenarioShape,
  withScenario,
  type ScenarioInput,
  type ScenarioOptions,
  type Task,
} from "./scenario-input.ts";

export interface SimulateOptions extends ScenarioOptions {
  /** Default: the scenario's `seed`. */
  readonly seed?: string | number;
}

/**
 * The same fields as the output of `lightcone run --json`, except for the wall time and the data that `lightcone rerun`
 * needs to repeat the run.
 */
export interface SimulationResult extends RunResult {
  /** Parts of the scenario that are valid but probably unintended. */
  readonly warnings: readonly string[];
  /** Settings that never took effect in this run. */
  readonly untriggered: readonly UntriggeredSetting[];
}

/** A run that the caller advances. */
export interface Simulation {
  /** Virtual time of the most recent event, in microseconds. */
  readonly nowUs: number;
  /** True once the run has reached its end or one of its limits. */
  readonly isDone: boolean;
  /** Processes the next event. */
  step(): void;
  /** Processes all events up to a virtual time, such as `"2s"`. Default: the end of the run. */
  runUntil(time?: string): void;
  /** Returns a snapshot of every server and client. */
  nodes(): NodeSnapshot[];
  /** Evaluates the run so far. The verdict of an unfinished run is `invalid` or `unknown`. */
  result(): SimulationResult;
}

export interface NodeSnapshot {
  readonly name: string;
  readonly program: string;
  readonly status: "up" | "down" | "paused";
  /** The node's role and term, if its program has roles and the node is running. */
  readonly role?: string;
  readonly term?: number;
  /** A copy of the program's state; undefined while the node is down. The state of built-in programs is not a stable interface. */
  readonly state: unknown;
}

/** A validated scenario. */
export interface ScenarioInfo {
  readonly title: string;
  /** The scenario as YAML, with `set` applied. */
  readonly text: string;
  /** The parameters that the scenario declares, with their current values. */
  readonly params: readonly Param[];
  readonly checks: readonly string[];
  readonly metrics: readonly string[];
  /** Parts of the scenario that are valid but probably unintended. */
  readonly warnings: readonly string[];
}

export interface ExportOptions extends SimulateOptions {
  readonly format: ExportFormat;
}

export interface CapacityOptions extends SimulateOptions {
  /** Whether to also run the scenario and add the simulated values. `seed` requires it. Default: false. */
  readonly simulate?: boolean;
}

const runShape = { ...scenarioShape, seed: seedSchema.optional() };

/** Number of events between two checks for cancellation. */
const EVENTS_PER_SLICE = 4_000;

/**
 * Runs a scenario once, like `lightcone run`. A failed check is reported in `verdict` and does not reject.
 *
 * @example
 * const { verdict, metrics, fingerprint } = await simulate("overload/retry-storm", { seed: 1 });
 * @throws InvalidInputError if the scenario or an option is invalid.
 */
export async function simulate(
  scenario: ScenarioInput,
  options: SimulateOptions = {},
): Promise<SimulationResult> {
  const parsed = parseOptions(runShape, options);
  return withScenario(scenario, parsed, function* (source) {
    const run = startRun(source, parsed.seed);
    return evaluate(run, yield* runToEnd(run));
  });
}

/** Starts a run that can be advanced and inspected step by step. Its final result equals that of `simulate`. */
export async function createSimulation(
  scenario: ScenarioInput,
  options: SimulateOptions = {},
): Promise<Simulation> {
  const parsed = parseOptions(runShape, options);
  const run = await withScenario(scenario, parsed, function* (source) {
    yield;
    return startRun(source, parsed.seed);
  });
  const { cluster } = run;
  let outcome: Advance = "running";
  let pausedAtUs = 0;
  const callEngine = <T>(action: () => T): T => {
    try {
      return withRegistry(parsed.programs, action);
    } catch (error) {
      throw toLibraryError(error, run.scenario.file);
    }
  };
  const advance = (limits: AdvanceLimits): void => {
    if (outcome === "running") outcome = callEngine(() => run.advance(limits));
    pausedAtUs = Math.max(pausedAtUs, cluster.nowUs, limits.untilUs ?? 0);
  };
  return {
    get nowUs() {
      return cluster.nowUs;
    },
    get isDone() {
      return outcome !== "running";
    },
    step: () => advance({ maxEvents: cluster.events + 1 }),
    runUntil: (time) => advance({ untilUs: time === undefined ? Infinity : parseTime(time) }),
    nodes: () =>
      cluster.nodes.map(({ name, program, status, state }) => ({
        name,
        program: program.name,
        status,
        ...(state === undefined ? {} : program.replication?.roleOf?.(state)),
        state: clone(state),
      })),
    result: () => callEngine(() => evaluate(run, outcome, outcome === "running" ? { pausedAtUs } : {})),
  };
}

/** Validates a scenario without running it, like `lightcone validate`. */
export async function loadScenario(
  scenario: ScenarioInput,
  options: ScenarioOptions = {},
): Promise<ScenarioInfo> {
  return withScenario(scenario, parseOptions(scenarioShape, options), function* (source) {
    const loaded = parseSource(source);
    yield;
    const { title, text, params, checks, metrics } = loaded;
    return {
      title,
      text,
      params,
      checks,
      metrics: metrics.map((metric) => metric.text),
      warnings: warningsOf(loaded),
    };
  });
}

/**
 * Estimates the load (requests per second), demand (microseconds) and utilization (1 is saturated) of each resource, and
 * names the bottleneck, like `lightcone capacity`. Each estimate is a pair of the lowest and the highest value.
 *
 * @example
 * const { bottleneck } = await estimateCapacity("overload/retry-storm"); // { system: "cluster", utilization: [0.7, 0.7], … }
 * @throws InvalidInputError if the scenario or an option is invalid.
 */
export async function estimateCapacity(
  scenario: ScenarioInput,
  options: CapacityOptions = {},
): Promise<CapacityEstimate> {
  const parsed = parseOptions({ ...runShape, simulate: z.boolean().default(false) }, options);
  if (parsed.seed !== undefined && !parsed.simulate) throw invalid("seed", "this option requires simulate");
  return withScenario(scenario, parsed, function* (source) {
    if (!parsed.simulate) return estimate(parseSource(source));
    const run = startRun(source, parsed.seed, { recordsCalls: true });
    const outcome = yield* runToEnd(run);
    return withSimulatedValues(estimate(run.scenario), run.cluster, outcome === "done");
  });
}

/** Returns the names of the bundled scenarios in alphabetical order. */
export async function listScenarios(): Promise<string[]> {
  const { gallery } = await import("./gallery.ts");
  return [...gallery.keys()].sort();
}

/** Runs a scenario and returns its trace in the format of another tool, like `lightcone export`. */
export async function exportTrace(scenario: ScenarioInput, options: ExportOptions): Promise<string> {
  const parsed = parseOptions({ ...runShape, format: z.enum(EXPORT_FORMATS) }, options);
  return withScenario(scenario, parsed, function* (source) {
    const loaded = parseWithSeed(source, parsed.seed);
    const run = createRun(loaded, { seed: parsed.seed ?? loaded.seed, record: "full", trace: "full" });
    const outcome = yield* runToEnd(run);
    return [...exportParts(parsed.format, exportFactsOf(run, outcome))].join("");
  });
}

function parseWithSeed(source: SweepSource, seed: string | undefined): Scenario {
  return parseSource(
    source,
    seed === undefined ? {} : { reserved: { seed: "the seed option overrides it" } },
  );
}

function startRun(source: SweepSource, seed: string | undefined, options?: RunOptions): Run {
  const scenario = parseWithSeed(source, seed);
  return createRun(scenario, { seed: seed ?? scenario.seed, ...singleRunRecording(scenario), ...options });
}

function* runToEnd(run: Run): Task<Advance> {
  for (;;) {
    const outcome = run.advance({ maxEvents: run.cluster.events + EVENTS_PER_SLICE });
    if (outcome !== "running") return outcome;
    yield;
  }
}

function evaluate(
  run: Run,
  outcome: Advance,
  paused: { readonly pausedAtUs?: number } = {},
): SimulationResult {
  const { scenario, cluster } = run;
  const warnings = warningsOf(scenario);
  const isVariant = isDeclaredVariant(scenario);
  const result = run.result({ countsDiscarded: true, diagnoses: true, isVariant, ...paused });
  const untriggered = outcome === "done" ? untriggeredSettings(scenario, cluster, warnings) : [];
  return { ...result, warnings, untriggered };
}

function parseTime(time: unknown): number {
  const parsed = typeof time === "string" ? parseDuration(time) : undefined;
  if (parsed?.ok === true && parsed.value >= 0) return parsed.value;
  throw invalid("time", 'expected a duration with a unit, such as "2s"');
}
