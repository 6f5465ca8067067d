import { assert, formatDuration, parseDuration } from "../../base/index.ts";
import { parsePath, withValueAt } from "../../scenario/index.ts";
import { drawFaults, type FaultKind, type FaultProfile } from "./draw-faults.ts";
import { drawScript, probeOperation, type Traffic } from "./draw-script.ts";
import { roundToMs, type FuzzRandom } from "./random.ts";
import { PROGRESS_CLAIM, progressBy } from "./properties.ts";
import { highestClientIn, type RawScenario, type FuzzTarget } from "./fuzz-target.ts";

/**
 * The configuration shared by one batch of fuzz runs (trials). Each campaign enables a random subset of fault kinds,
 * because a kind that is always present can mask bugs that others would expose (swarm testing; Groce et al., ISSTA
 * 2012).
 */
export interface Campaign {
  readonly traffic: Traffic;
  readonly faultProfile: FaultProfile;
  readonly faultPeriodUs: number;
  /** Whether each client is pinned to one replica. Otherwise the scenario's setting applies. */
  readonly isPinned: boolean;
  readonly settings: readonly (readonly [path: string, value: unknown])[];
}

/**
 * Time from the end of the fault period to the liveness probe, an operation that must succeed. `PROBE_WAIT_US` is the
 * time from the probe to the end of the run.
 */
const RECOVERY_US = 700_000;
const PROBE_WAIT_US = 1_050_000;

export function drawCampaign(
  { faultPeriodUs, params }: FuzzTarget,
  kinds: readonly FaultKind[],
  rng: FuzzRandom,
): Campaign {
  const spanUs = rng.logUniformUs(faultPeriodUs / 4, faultPeriodUs);
  const operations = rng.between(3, 40);
  return {
    faultPeriodUs: spanUs,
    traffic: {
      clients: rng.between(1, 4),
      operations,
      keys: ["x", "y", "z"].slice(0, rng.between(1, 3)),
      // Either concentrate the operations at the start, or spread them over the fault period.
      gapUs: rng.chance(0.5) ? rng.logUniformUs(2_000, spanUs / 4) : roundToMs((2 * spanUs) / operations),
    },
    faultProfile: {
      kinds: rng.chance(0.1) ? [] : rng.subset(kinds),
      count: rng.logUniformUs(1_000, 24_000) / 1_000,
      maxDurationUs: rng.durationUs(20_000, spanUs),
    },
    isPinned: rng.chance(0.5),
    settings: params.filter(() => rng.chance(0.5)).map(({ path, values }) => [path, rng.pick(values)]),
  };
}

/**
 * Generates the scenario of one trial. After all faults have ended, an extra client probes whether the system has
 * recovered.
 */
export function drawTrial(
  fuzzTarget: FuzzTarget,
  campaign: Campaign,
  seed: number,
  rng: FuzzRandom,
): RawScenario {
  const { faultPeriodUs, faultProfile, settings } = campaign;
  const workload = drawWorkload(fuzzTarget, campaign, rng);
  const context = { ...fuzzTarget, instants: workload?.instants ?? [] };
  const data = {
    ...fuzzTarget.preserved,
    title: "A trial",
    ...(workload === undefined ? {} : { workload: workload.data }),
    faults: drawFaults(faultProfile, context, 0, faultPeriodUs, rng),
    run: { until: formatDuration(faultPeriodUs + RECOVERY_US + PROBE_WAIT_US) },
    seed,
    checks: fuzzTarget.requiredChecks,
    ...(workload === undefined
      ? {}
      : { claims: [{ description: PROGRESS_CLAIM, expect: progressBy(workload.last) }] }),
  };
  return settings.reduce<RawScenario>(
    (changed, [path, value]) => withValueAt(changed, parsePath(path)!, value) as RawScenario,
    data,
  );
}

/** Returns a trial's scenario with new faults after `atUs`. The two runs are identical up to that time. */
export function branchTrial(
  data: RawScenario,
  atUs: number,
  { replicas, hasLeader }: FuzzTarget,
  { faultProfile, faultPeriodUs }: Campaign,
  rng: FuzzRandom,
): RawScenario {
  const before = (data["faults"] as readonly RawScenario[]).filter((fault) => timeOf(fault) <= atUs);
  const fromUs = 1_000 * Math.floor(atUs / 1_000 + 1);
  const { script = [] } = (data["workload"] ?? {}) as { readonly script?: readonly RawScenario[] };
  const instants = [fromUs, ...script.map(timeOf)];
  const context = { replicas, hasLeader, instants, startsImmediately: rng.chance(0.7) };
  return { ...data, faults: [...before, ...drawFaults(faultProfile, context, fromUs, faultPeriodUs, rng)] };
}

function timeOf({ at }: RawScenario): number {
  const us = parseDuration(at as string);
  assert(us.ok, "trials have plain times");
  return us.value;
}

function drawWorkload(
  { workload, replicas, preserved }: FuzzTarget,
  { traffic, faultPeriodUs, isPinned }: Campaign,
  rng: FuzzRandom,
): { data: RawScenario; instants: readonly number[]; last: string } | undefined {
  if (workload === undefined) return undefined;
  const { clients } = traffic;
  const script = drawScript(workload, traffic, faultPeriodUs, rng);
  // Create every client that the scenario's settings refer to by name, plus one for the liveness probe.
  const total = Math.max(clients, highestClientIn(preserved)) + 1;
  const last = `c${total}`;
  const end = { at: formatDuration(faultPeriodUs + RECOVERY_US), client: last, ...probeOperation(workload) };
  const pinnedTargets = Array.from({ length: clients }, (_, index) => [
    `c${index + 1}`,
    { target: rng.pick(replicas) },
  ]);
  return {
    data: {
      ...workload.preserved,
      clients: total,
      script: [...script.map(({ entry }) => entry), end],
      ...(isPinned ? { overrides: Object.fromEntries(pinnedTargets) as RawScenario } : {}),
    },
    instants: script.map(({ atUs }) => atUs),
    last,
  };
}
