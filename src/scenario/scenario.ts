import type { Claim, ClaimElsewhere } from "./claims/claim.ts";
import type { ScenarioDocument } from "./schema/scenario-schema.ts";
import type { MetricRequest } from "./metrics/metric-request.ts";
import type { SettingText } from "./settings/settings.ts";

/** A scenario that was read and checked: plain data, from which with a seed everything follows. */
export interface Scenario {
  /** For messages and replay commands: the path as it was given. */
  readonly file: string;
  /** The document as it runs, settings applied. */
  readonly text: string;
  /** Settings that were applied. */
  readonly set: readonly SettingText[];
  readonly document: ScenarioDocument;
  /** The scenario as plain data, with settings applied but without defaults. */
  readonly written: unknown;
  /** The scenario as plain data, without settings and edits. Its claims were written for this version. */
  readonly original: unknown;
  /** The entries of `faults` in the words of the document. */
  readonly writtenFaults: readonly Readonly<Record<string, unknown>>[];
  readonly title: string;
  readonly concept: string;
  readonly summary: string;
  /** The seed of the document; a run may be given another. */
  readonly seed: string;
  readonly untilUs: number;
  readonly limits: {
    readonly events: number;
    readonly memoryBytes: number;
    /** Events under way at once for each operation begun. */
    readonly pendingEventsPerOperation: number;
  };
  /** Names of replicas, then of clients: a node's id is its place in the two together. */
  readonly replicas: readonly string[];
  readonly clients: readonly string[];
  /** The program's options, one a replica. */
  readonly replicaOptions: readonly unknown[];
  /** Aliases such as `raft/*` spelt out. */
  readonly checks: readonly string[];
  /** Of the checks, those that are expected to find a violation. */
  readonly violations: readonly string[];
  readonly metrics: readonly RequestedMetric[];
  /** Those that speak of a run with the settings that this one has. */
  readonly claims: readonly Claim[];
  /** The others. */
  readonly claimsElsewhere: readonly ClaimElsewhere[];
  readonly params: readonly Param[];
  /** The lesson's text, if a reader for it was given. */
  readonly lesson?: string;
}

/** A metric to report, under the name that the document gives it. */
export interface RequestedMetric extends MetricRequest {
  readonly text: string;
}

/** A parameter that a reader can change; values as they are written in a document. */
export interface Param {
  readonly name: string;
  readonly path: string;
  readonly value: string;
  readonly range?: readonly [low: string, high: string];
  readonly choices?: readonly string[];
  readonly label?: string;
}

/** A checker's answer. */
export type Verdict = "valid" | "invalid" | "unknown";

/** A check's verdict; `inapplicable` for a property that the program does not promise with its options. */
export type CheckVerdict = Verdict | "inapplicable";

/** Invalid beats unknown beats valid. */
export function worstVerdict(verdicts: Iterable<Verdict>): Verdict {
  let worst: Verdict = "valid";
  for (const verdict of verdicts) {
    if (verdict === "invalid") return "invalid";
    if (verdict === "unknown") worst = "unknown";
  }
  return worst;
}
