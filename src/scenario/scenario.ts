import type { Claim, VariantClaim } from "./claims/claim.ts";
import type { ScenarioDocument } from "./schema/scenario-schema.ts";
import type { MetricRequest } from "./metrics/metric-request.ts";
import type { SettingText } from "./settings/settings.ts";

/** A parsed and validated scenario, as plain data. Together with a seed, it determines a run. */
export interface Scenario {
  /** The path as the user gave it, for messages and replay commands. */
  readonly file: string;
  /** The source text, edited to include the overrides in `set`. */
  readonly text: string;
  /** The user's overrides of values in the scenario file, as given with `--set path=value`. */
  readonly set: readonly SettingText[];
  readonly document: ScenarioDocument;
  /** The scenario as plain data, with the user's `--set` overrides applied but without defaults filled in. */
  readonly written: unknown;
  /**
   * The scenario as plain data, before settings and edits were applied. The claims were written for this unmodified
   * scenario.
   */
  readonly original: unknown;
  /** The entries of `faults` as written. */
  readonly writtenFaults: readonly Readonly<Record<string, unknown>>[];
  readonly title: string;
  readonly concept: string;
  readonly summary: string;
  /** The default seed. A run may override it. */
  readonly seed: string;
  readonly untilUs: number;
  readonly limits: {
    /** Infinity if the scenario sets no fixed limit. `findExceededLimit` then applies one that grows with the run. */
    readonly events: number;
    readonly memoryBytes: number;
    /**
     * Limits the size of the simulator's event queue. The queue may hold this many pending events for each client
     * operation started, in addition to a fixed allowance.
     */
    readonly pendingEventsPerOperation: number;
    /** The pending events that health checks add to that allowance. Absent if there are none. */
    readonly pendingChecks?: number;
  };
  /** Replica names. A node's ID is its index in `replicas` followed by `clients`. */
  readonly replicas: readonly string[];
  readonly clients: readonly string[];
  /** The program options of each replica. */
  readonly replicaOptions: readonly unknown[];
  /** Check names, with wildcards such as `raft/*` expanded. */
  readonly checks: readonly string[];
  /** The checks that are expected to find a violation. */
  readonly violations: readonly string[];
  readonly metrics: readonly RequestedMetric[];
  /** The claims that apply to the current settings. */
  readonly claims: readonly Claim[];
  /**
   * The claims that are not checked in this run, because they are about a different configuration. A claim's `with` key
   * lists the values that it requires, such as `{ attempts: 1 }`.
   */
  readonly variantClaims: readonly VariantClaim[];
  readonly params: readonly Param[];
  /** The lesson text. Present only if the caller supplied a function to read it. */
  readonly lesson?: string;
}

/** A metric to report, with its name as written in the scenario. */
export interface RequestedMetric extends MetricRequest {
  readonly text: string;
}

/** A parameter that the user can change. Values use scenario syntax. */
export interface Param {
  readonly name: string;
  readonly path: string;
  readonly value: string;
  readonly range?: readonly [low: string, high: string];
  readonly choices?: readonly string[];
  readonly label?: string;
}

/** The result of a checker. */
export type Verdict = "valid" | "invalid" | "unknown";

/** The verdict of a check. `inapplicable` means that the program does not guarantee the property with its options. */
export type CheckVerdict = Verdict | "inapplicable";

/** Returns the worst verdict: `invalid`, then `unknown`, then `valid`. */
export function worstVerdict(verdicts: Iterable<Verdict>): Verdict {
  let worst: Verdict = "valid";
  for (const verdict of verdicts) {
    if (verdict === "invalid") return "invalid";
    if (verdict === "unknown") worst = "unknown";
  }
  return worst;
}
