import {
  compile,
  hasFailures,
  hasInstantFsync,
  toOperation,
  type Scenario,
  parseStateCondition,
  systemsOf,
  type Verdict,
} from "../../scenario/index.ts";
import { NO_BOUNDS, type Bounds } from "./bounds.ts";
import { Condition, findLivenessViolation } from "./conditions.ts";
import {
  formatCounterexample,
  pathTo,
  type Counterexample,
  type CounterexampleStep,
  type PathStep,
} from "./counterexample.ts";
import { Search } from "./search.ts";

export type Finding = "holds" | "violated" | "unknown";

/** A property of all interleavings, and its current result. */
export interface Property {
  readonly kind: "invariant" | "always" | "sometimes" | "eventually";
  /**
   * The name of the invariant or, for an `always`, `sometimes` or `eventually` property, its condition as written in
   * the scenario.
   */
  readonly name: string;
  finding: Finding;
  /** Explains the finding: what was violated, why the finding is `unknown`, or a caveat on `holds`. */
  why?: string;
  /**
   * Number of steps in the shortest counterexample. For a `sometimes` property, which requires a condition to hold in
   * some reachable state, the number of steps to the nearest such state.
   */
  steps?: number;
}

type ConditionKind = Exclude<Property["kind"], "invariant">;

/**
 * The reason that model checking ended: all states were explored, a violation was found, a limit was reached, or it was
 * interrupted.
 */
export type ModelCheckEnd = "complete" | "violation" | "states" | "memory" | "time" | "interrupted";

export interface ModelCheckResult {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  readonly bytes: number;
  readonly ended: ModelCheckEnd;
  /** The names of the `modelCheck` limits, such as `maxCrashes`, that kept at least one step from being explored. */
  readonly reachedBounds: readonly string[];
  readonly properties: readonly Property[];
  /** Nodes that make random choices, of which only one outcome was explored. */
  readonly randomizedNodes: readonly string[];
  /** Settings of the scenario that the model checker ignores, such as `network` and `faults`. */
  readonly ignored: readonly string[];
}

/** Returns `valid` only if there are properties and all of them hold. */
export function modelCheckVerdict({ properties }: ModelCheckResult): Verdict {
  const findings = properties.map(({ finding }) => finding);
  if (findings.includes("violated")) return "invalid";
  return findings.length === 0 || findings.includes("unknown") ? "unknown" : "valid";
}

/** The highest state limit that the model checker accepts. */
export const MAX_MODEL_STATES = 1_073_741_824;

/** Maximum number of states that one call to `advanceWithin` expands. */
const MAX_BATCH = 500;

const RUN_ONLY_SECTIONS = ["network", "workload", "clients", "faults", "nemesis", "claims"];
const RUN_ONLY_CLUSTER_KEYS = ["initiallyDown", "clocks"];

/** Model checks a scenario's cluster. Call `advance` until it returns false, then call `finish`. */
export class ModelChecker {
  readonly search: Search;
  readonly #scenario: Scenario;
  readonly #properties: readonly Property[];
  /**
   * For each `always`, `sometimes` and `eventually` property, the predicate on cluster states that the scenario
   * specifies.
   */
  readonly #conditions = new Map<Property, Condition>();
  /**
   * For each invariant, how many distinct values its history variable (ghost state) had taken when exploration began.
   * If the count is still the same at the end, no step changed the data that the invariant checks, so passing may prove
   * nothing.
   */
  readonly #initialGhosts: readonly number[];
  #checked = 0;
  #isViolated = false;
  #counterexample: Counterexample | undefined;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    const spec = compile(scenario);
    this.search = new Search(spec, boundsOf(scenario, hasInstantFsync(spec.disk)));
    this.#initialGhosts = this.search.ghostStates.monitors.map(({ ghosts }) => ghosts.length);
    const { always = [], sometimes = [], eventually = [] } = scenario.document.modelCheck ?? {};
    const conditionsByKind = Object.entries({ always, sometimes, eventually }) as [
      ConditionKind,
      readonly string[],
    ][];
    this.#properties = [
      ...this.search.ghostStates.monitors.map(({ name }) => createProperty("invariant", name)),
      ...conditionsByKind.flatMap(([kind, conditions]) =>
        conditions.map((text) => {
          const condition = parseStateCondition(text, systemsOf(scenario.document));
          if (!condition.ok) throw new Error(`the scenario was not validated: ${condition.error.problem}`);
          const property = createProperty(kind, text);
          this.#conditions.set(property, new Condition(this.search, condition.value));
          return property;
        }),
      ),
    ];
    this.#check();
  }

  /** Approximate memory use. */
  get bytes(): number {
    return this.search.table.bytes + this.search.cells.bytes;
  }

  /** Expands at most `count` states. Returns false if no states remain or a property is violated. */
  advance(count: number): boolean {
    const { search } = this;
    for (let left = count; left > 0 && !search.isDone && !this.#isViolated; left--) {
      search.expandNext();
      this.#check();
    }
    return !search.isDone && !this.#isViolated;
  }

  /** Expands the next batch of states. Returns why the search has to stop, or undefined if it can continue. */
  advanceWithin(limits: { readonly states: number; readonly bytes: number }): ModelCheckEnd | undefined {
    const { table } = this.search;
    // Expand fewer states per call as the number of states approaches `limits.states`. Each expanded state adds several
    // new ones, so a full batch could overshoot the limit.
    const count = Math.max(1, Math.min(MAX_BATCH, Math.floor((limits.states - table.count) / 16)));
    if (!this.advance(count)) return "complete";
    if (table.count >= limits.states) return "states";
    return this.bytes >= limits.bytes ? "memory" : undefined;
  }

  /** Returns the result. `ended` is the reason to report if the search neither completed nor found a violation. */
  finish(ended: ModelCheckEnd): ModelCheckResult {
    const { search } = this;
    const isComplete = search.isDone && !this.#isViolated && ended !== "interrupted";
    const stopped = this.#isViolated ? "violation" : ended;
    if (isComplete) this.#decideRemaining();
    const { table, transitions, depth, locals } = search;
    return {
      states: table.count,
      transitions,
      depth,
      bytes: table.bytes,
      ended: isComplete ? "complete" : stopped,
      reachedBounds: this.#reachedBounds,
      properties: this.#properties,
      randomizedNodes: Array.from(locals.randomizedNodes, (node) => this.#scenario.replicas[node]!),
      ignored: this.#ignored,
    };
  }

  /** The shortest counterexample, as scenario text. */
  get counterexample(): string | undefined {
    return this.#counterexample?.text;
  }

  /** The steps of the shortest counterexample, in words. Empty if there is none. */
  get counterexampleSteps(): readonly CounterexampleStep[] {
    return this.#counterexample?.steps ?? [];
  }

  get #ignored(): readonly string[] {
    const written = this.#scenario.written as { readonly cluster?: object };
    return [
      ...RUN_ONLY_CLUSTER_KEYS.filter((key) => key in (written.cluster ?? {})).map((key) => `cluster.${key}`),
      ...systemsOf(this.#scenario.document)
        .filter(hasFailures)
        .map(({ path }) => `${path.join(".")}.failures`),
      ...RUN_ONLY_SECTIONS.filter((section) => section in written),
    ];
  }

  get #reachedBounds(): readonly string[] {
    return [...this.search.budget.reachedBounds, ...this.search.cells.reachedBounds];
  }

  /** Checks the properties in newly discovered states. */
  #check(): void {
    const { table, ghostStates, replicas } = this.search;
    for (; this.#checked < table.count && !this.#isViolated; this.#checked++) {
      const state = this.#checked;
      const violatedMonitor = ghostStates.violatedIn(table.states[state * table.width + replicas]!);
      for (const property of this.#properties) {
        const { kind, name, finding } = property;
        if (finding !== "unknown") continue;
        const condition = this.#conditions.get(property);
        if (kind === "invariant" && violatedMonitor?.name === name)
          this.#violate(property, state, violatedMonitor.message!);
        if (kind === "always" && !condition!.holds(state))
          this.#violate(property, state, `a reachable state does not satisfy ${name}`);
        if (kind === "sometimes" && condition!.holds(state)) {
          property.finding = "holds";
          property.steps = pathTo(this.search, table.parents, state).length;
        }
      }
    }
  }

  #violate(property: Property, state: number, why: string, parents = this.search.table.parents): void {
    const steps: readonly PathStep[] = pathTo(this.search, parents, state);
    this.#isViolated = true;
    property.finding = "violated";
    property.why = why;
    property.steps = steps.length;
    const check = property.kind === "invariant" ? { check: property.name } : {};
    this.#counterexample = formatCounterexample(this.#scenario, this.search, steps, {
      description: why,
      ...check,
    });
  }

  /** Decides the remaining properties after all states have been explored. */
  #decideRemaining(): void {
    const isExhaustive = this.search.locals.randomizedNodes.size === 0;
    // Liveness cannot be decided if a bound has kept a node from making progress.
    const isTruncated = this.#reachedBounds.some((bound) =>
      ["maxTimeouts", "maxTerms", "maxEntries"].includes(bound),
    );
    const operations = this.#scenario.document.modelCheck?.operations ?? [];
    const unsuccessful = operations.flatMap((_, index) =>
      ((this.search.cells.succeeded >> index) & 1) === 0 ? `modelCheck.operations[${index}]` : [],
    );
    const neverSucceeded =
      unsuccessful.length === 0 ? undefined : `${unsuccessful.join(", ")} never succeeded`;
    for (const [index, property] of this.#properties.entries()) {
      const { kind, finding } = property;
      if (finding !== "unknown") continue;
      // Look up the property's monitor, the object that checks an invariant. The indexes match because `#properties`
      // lists the invariants first, in the order of `monitors`. Other properties get undefined.
      const monitor = this.search.ghostStates.monitors[index];
      if (monitor?.servesClients === true) {
        // `monitor.ghosts` lists every distinct value of the data that the invariant tracks. If exploration added no
        // value, the invariant may never have had anything to check. Leave its finding `unknown`.
        if (monitor.ghosts.length === this.#initialGhosts[index]) {
          property.why =
            operations.length === 0
              ? "no client operation was explored; list some under `modelCheck.operations`"
              : `no step changed the data that this invariant checks${neverSucceeded === undefined ? "" : `, and ${neverSucceeded}`}`;
          continue;
        }
        if (operations.length === 0) property.why = "checked without client operations";
        else if (neverSucceeded !== undefined) property.why = neverSucceeded;
      }
      if (kind === "sometimes") {
        if (!isExhaustive) continue;
        property.finding = "violated";
        property.why = "there is no such state within the bounds";
        continue;
      }
      if (kind === "eventually" && isTruncated) {
        property.why = "the bounds prevent progress; remove maxTimeouts, maxTerms and maxEntries";
        continue;
      }
      const violation =
        kind === "eventually"
          ? findLivenessViolation(this.search, this.#conditions.get(property)!)
          : undefined;
      if (violation !== undefined) {
        const why =
          "the system can reach a state from which no sequence of messages and timeouts makes the property hold";
        this.#violate(property, violation.state, why, violation.parents);
      } else if (isExhaustive) property.finding = "holds";
    }
  }
}

function createProperty(kind: Property["kind"], name: string): Property {
  return { kind, name, finding: "unknown" };
}

function boundsOf({ document }: Scenario, isDiskInstant: boolean): Bounds {
  if (document.modelCheck === undefined) return { ...NO_BOUNDS, isDiskInstant };
  const {
    messages,
    symmetry,
    eventually,
    operations,
    maxCrashes,
    maxDuplicates,
    maxTimeouts = Infinity,
    maxTerms = Infinity,
    maxEntries = Infinity,
  } = document.modelCheck;
  return {
    messages: messages === "late" && eventually.length > 0 ? "once" : messages,
    isDiskInstant,
    operations: operations.map(toOperation),
    maxCrashes,
    maxDuplicates,
    maxTimeouts,
    maxTerms,
    maxEntries,
    isSymmetric: symmetry,
  };
}
