import type { Claim, VariantClaim } from "./claims/claim.ts";
import type { ScenarioDocument } from "./schema/scenario-schema.ts";
import type { MetricRequest } from "./metrics/metric-request.ts";
import type { SettingText } from "./settings/settings.ts";

/** A parsed and validated scenario, as plain data. Together with a seed, it determines a run. */
export interface Scenario {
  /** The path as the user gave it, for messages and replay commands. */
  readonly file: string;
  /** The source text with settings applied. */
  readonly text: string;
  /** Settings that were applied. */
  readonly set: readonly SettingText[];
  readonly document: ScenarioDocument;
  /** The scenario as plain data, with settings applied but without defaults. */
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
    readonly events: number;
    readonly memoryBytes: number;
    /** Maximum number of pending events per operation started. */
    readonly pendingEventsPerOperation: number;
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
  /** The claims whose `with` requires other settings than the current ones. */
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
