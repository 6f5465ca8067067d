import type { Harm } from "../../scenario/index.ts";
import type { IncidentAnalysis, SweepSet } from "../../experiments/index.ts";
import type { ReportDocument, RunRef } from "../document.ts";
import type { ObservedRun } from "../observe-run.ts";

/** The inputs of the sections of a postmortem. */
export interface Incident {
  readonly doc: ReportDocument;
  readonly analysis: IncidentAnalysis;
  /** The run as it happened. */
  readonly observed: ObservedRun;
  /** Its significant harms. Empty if there was no incident. */
  readonly harms: readonly Harm[];
  /** The link target for that run. It opens at the end, where the web app shows all results. */
  readonly run: RunRef;
}

/** Returns the recorded seconds per virtual second, or undefined if the run is not compressed. */
export function speedupOf({ analysis }: Incident): number | undefined {
  const { speedup } = analysis.records;
  return speedup === 1 ? undefined : speedup;
}

/** Refers to the incident's run with further overrides. */
export function variantOf({ run }: Incident, set: SweepSet): RunRef {
  return { ...run, set };
}
