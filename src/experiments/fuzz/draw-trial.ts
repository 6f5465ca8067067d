import { assert, formatDuration, parseDuration } from "../../base/index.ts";
import { parsePath, withValueAt } from "../../scenario/index.ts";
import { drawFaults, type FaultKind, type Trouble } from "./draw-faults.ts";
import { drawScript, lastOperation, type Traffic } from "./draw-script.ts";
import { wholeMs, type Luck } from "./random.ts";
import { PROGRESS_CLAIM, progressBy } from "./properties.ts";
import { highestClientIn, type DocumentData, type Subject } from "./subject.ts";

/**
 * The configuration shared by the trials of one campaign. Each campaign enables a random subset of fault kinds, because
 * a kind that is always present can mask bugs that others would expose (swarm testing; Groce et al., ISSTA 2012).
 */
export interface Campaign {
  readonly traffic: Traffic;
  readonly trouble: Trouble;
  readonly activeUs: number;
  /** Whether each client is pinned to one replica. Otherwise the scenario's setting applies. */
  readonly isPinned: boolean;
  readonly settings: readonly (readonly [path: string, value: unknown])[];
}

/**
 * Time from the end of the last fault to the liveness probe, an operation that must succeed. `REST_US` is the time from
 * the probe to the end of the run.
 */
const RECOVERY_US = 700_000;
const REST_US = 1_050_000;

export function drawCampaign(
  { activeUs, params }: Subject,
  kinds: readonly FaultKind[],
  luck: Luck,
): Campaign {
  const spanUs = luck.spanUs(activeUs / 4, activeUs);
  const operations = luck.between(3, 40);
  return {
    activeUs: spanUs,
    traffic: {
      clients: luck.between(1, 4),
      operations,
      keys: ["x", "y", "z"].slice(0, luck.between(1, 3)),
      // Either concentrate the operations at the start, or spread them over the fault period.
      gapUs: luck.chance(0.5) ? luck.spanUs(2_000, spanUs / 4) : wholeMs((2 * spanUs) / operations),
    },
    trouble: {
      kinds: luck.chance(0.1) ? [] : luck.some(kinds),
      count: luck.spanUs(1_000, 24_000) / 1_000,
      longestUs: luck.lengthUs(20_000, spanUs),
    },
    isPinned: luck.chance(0.5),
    settings: params.filter(() => luck.chance(0.5)).map(({ path, values }) => [path, luck.pick(values)]),
  };
}

/**
 * Generates the scenario of one trial. After all faults have ended, an extra client probes whether the system has
 * recovered.
 */
export function drawTrial(subject: Subject, campaign: Campaign, seed: number, luck: Luck): DocumentData {
  const { activeUs, trouble, settings } = campaign;
  const workload = drawWorkload(subject, campaign, luck);
  const surroundings = { ...subject, instants: workload?.instants ?? [] };
  const data = {
    ...subject.kept,
    title: "A trial",
    ...(workload === undefined ? {} : { workload: workload.data }),
    faults: drawFaults(trouble, surroundings, 0, activeUs, luck),
    run: { until: formatDuration(activeUs + RECOVERY_US + REST_US) },
    seed,
    checks: subject.demanded,
    ...(workload === undefined
      ? {}
      : { claims: [{ description: PROGRESS_CLAIM, expect: progressBy(workload.last) }] }),
  };
  return settings.reduce<DocumentData>(
    (changed, [path, value]) => withValueAt(changed, parsePath(path)!, value) as DocumentData,
    data,
  );
}

/** Returns a trial's scenario with new faults after `atUs`. The two runs are identical up to that time. */
export function branchTrial(
  data: DocumentData,
  atUs: number,
  { replicas, hasLeader }: Subject,
  { trouble, activeUs }: Campaign,
  luck: Luck,
): DocumentData {
  const before = (data["faults"] as readonly DocumentData[]).filter((fault) => timeOf(fault) <= atUs);
  const fromUs = 1_000 * Math.floor(atUs / 1_000 + 1);
  const { script = [] } = (data["workload"] ?? {}) as { readonly script?: readonly DocumentData[] };
  const instants = [fromUs, ...script.map(timeOf)];
  const surroundings = { replicas, hasLeader, instants, isUrgent: luck.chance(0.7) };
  return { ...data, faults: [...before, ...drawFaults(trouble, surroundings, fromUs, activeUs, luck)] };
}

function timeOf({ at }: DocumentData): number {
  const us = parseDuration(at as string);
  assert(us.ok, "trials have plain times");
  return us.value;
}

function drawWorkload(
  { workload, replicas, kept }: Subject,
  { traffic, activeUs, isPinned }: Campaign,
  luck: Luck,
): { data: DocumentData; instants: readonly number[]; last: string } | undefined {
  if (workload === undefined) return undefined;
  const { clients } = traffic;
  const script = drawScript(workload, traffic, activeUs, luck);
  // Every client that the network names has to exist.
  const total = Math.max(clients, highestClientIn(kept)) + 1;
  const last = `c${total}`;
  const end = { at: formatDuration(activeUs + RECOVERY_US), client: last, ...lastOperation(workload) };
  const homes = Array.from({ length: clients }, (_, index) => [
    `c${index + 1}`,
    { target: luck.pick(replicas) },
  ]);
  return {
    data: {
      ...workload.kept,
      clients: total,
      script: [...script.map(({ entry }) => entry), end],
      ...(isPinned ? { overrides: Object.fromEntries(homes) as DocumentData } : {}),
    },
    instants: script.map(({ atUs }) => atUs),
    last,
  };
}
