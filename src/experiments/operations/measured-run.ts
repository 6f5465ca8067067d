/** What the analyses of capacity, SLOs and failures have in common. */
import { err, type InputError, type RateCurve, type Result } from "../../base/index.ts";
import {
  describeShortRun,
  growingBacklog,
  growingInFlight,
  spentReserve,
  drainingBurst,
  type Run,
  type Scenario,
} from "../../scenario/index.ts";
import type { Distribution } from "../../kernel/index.ts";
import { hasLoad } from "../mitigations/jobs.ts";
import { whyShortForRequests } from "../study/short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";

export type Parsed<T> = Result<T, readonly InputError[]>;

/** The settings of a client group that determine its load. Rates are per microsecond. */
export interface Load {
  readonly rate?: number | RateCurve;
  readonly thinkTime?: Distribution;
  readonly from?: number;
  readonly until?: number;
  readonly maxOperations?: number;
  readonly keyDistribution?: { readonly kind: string };
  readonly endpointMix?: readonly { readonly endpoint?: string; readonly weight: number }[];
}

/** Returns the settings that replace what a scenario measures. Without checks, a run need not record its history. */
export function measuring(metrics: readonly string[]): SweepSet {
  return [
    ["claims", "[]"],
    ["checks", "[]"],
    ["metrics", JSON.stringify(metrics)],
  ];
}

/** Returns why a finished run without faults can look better than a long one, or undefined if nothing suggests that. */
export function whyUnsteady(scenario: Scenario, run: Run): string | undefined {
  const { cluster } = run;
  return (
    growingBacklog(cluster) ??
    growingInFlight(cluster) ??
    drainingBurst(cluster) ??
    spentReserve(cluster) ??
    describeShortRun(scenario, cluster.spec.untilUs) ??
    whyShortForRequests(scenario, run)
  );
}

/** Parses a scenario, and returns an error unless its clients send a sustained load. */
export function parseLoaded(source: SweepSource, subject: string): Parsed<Scenario> {
  const parsed = parseVariant(source, []);
  if (!parsed.ok || hasLoad(parsed.value)) return parsed;
  return refusal(
    source,
    `${subject} requires a sustained load; add clients with a \`rate\` or a \`thinkTime\``,
  );
}

export function refusal({ file }: SweepSource, problem: string): Parsed<never> {
  return err([{ file, line: 0, column: 0, problem }]);
}
