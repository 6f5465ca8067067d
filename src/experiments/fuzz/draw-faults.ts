import { formatDuration } from "../../base/index.ts";
import { wholeMs, type Luck } from "./random.ts";
import type { DocumentData } from "./subject.ts";

/**
 * The default fault kinds for fuzzing. All are transient, and every program is expected to tolerate them. Clock jumps
 * and disks that lose acknowledged writes are excluded, because they break the assumptions of leases and logs.
 */
export const FAULT_KINDS = [
  "crash",
  "power failure",
  "pause",
  "isolate",
  "partition",
  "cut",
  "slow-link",
  "packet-loss",
  "duplicate",
  "reorder",
  "disk-slow",
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];

/** Fault kinds that require at least two replicas. */
const BETWEEN_REPLICAS: readonly FaultKind[] = [
  "isolate",
  "partition",
  "cut",
  "slow-link",
  "packet-loss",
  "duplicate",
  "reorder",
];

/** Returns the fault kinds that apply to a system with this many replicas. */
export function kindsFor(replicas: number, kinds: readonly FaultKind[] = FAULT_KINDS): readonly FaultKind[] {
  return replicas > 1 ? kinds : kinds.filter((kind) => !BETWEEN_REPLICAS.includes(kind));
}

/** The parameters for generating a trial's faults. */
export interface Trouble {
  readonly kinds: readonly FaultKind[];
  readonly count: number;
  /** Maximum duration of a fault. */
  readonly longestUs: number;
}

interface Surroundings {
  readonly replicas: readonly string[];
  readonly hasLeader: boolean;
  /** Whether the first fault starts immediately. */
  readonly isUrgent?: boolean;
  /**
   * Times at which messages are likely to be in flight, in microseconds. Half of the faults start shortly after one.
   */
  readonly instants: readonly number[];
}

/** Generates faults in time order. Each starts at or after `fromUs` and ends by `untilUs`. */
export function drawFaults(
  { kinds, count, longestUs }: Trouble,
  surroundings: Surroundings,
  fromUs: number,
  untilUs: number,
  luck: Luck,
): DocumentData[] {
  if (kinds.length === 0) return [];
  const instants = surroundings.instants.filter((us) => us >= fromUs);
  const planned = Array.from({ length: count }, (_, index) => {
    const isNow = index === 0 && surroundings.isUrgent === true;
    const atUs = isNow ? fromUs : Math.min(untilUs - 1_000, drawTimeUs(instants, fromUs, untilUs, luck));
    // Later faults may start near the start or end of this one.
    const forUs = Math.min(luck.lengthUs(5_000, longestUs), untilUs - atUs);
    instants.push(atUs, atUs + forUs);
    return { atUs, forUs, faults: drawFault(luck.pick(kinds), surroundings, luck) };
  });
  return planned
    .sort((a, b) => a.atUs - b.atUs)
    .flatMap(({ atUs, forUs, faults }) =>
      faults.map((fault) => ({ at: formatDuration(atUs), ...fault, for: formatDuration(forUs) })),
    );
}

function drawTimeUs(instants: readonly number[], fromUs: number, untilUs: number, luck: Luck): number {
  if (instants.length > 0 && luck.chance(0.5)) return luck.pick(instants) + luck.spanUs(1_000, 64_000);
  return fromUs + wholeMs(luck.below(Math.max(1, untilUs - fromUs)));
}

/** Generates one fault, or a pair for a bidirectional cut. */
function drawFault(
  kind: FaultKind,
  { replicas, hasLeader }: Surroundings,
  luck: Luck,
): readonly DocumentData[] {
  const one = (): string => (hasLeader && luck.chance(0.3) ? "leader" : luck.pick(replicas));
  const probability = (): number => luck.between(1, 5) / 10;
  switch (kind) {
    case "power failure":
      return [{ crash: "all" }];
    case "crash":
    case "pause":
    case "isolate":
      return [{ [kind]: luck.chance(0.7) ? one() : luck.some(replicas) }];
    case "partition":
      return [drawPartition(replicas, luck)];
    case "cut": {
      const [from, to] = drawLink(replicas, luck);
      return luck.chance(0.5) ? [{ cut: [from, to] }] : [{ cut: [from, to] }, { cut: [to, from] }];
    }
    case "slow-link":
      return [{ "slow-link": drawLink(replicas, luck), add: formatDuration(luck.spanUs(5_000, 400_000)) }];
    case "packet-loss":
    case "duplicate":
    case "reorder":
      return [{ [kind]: "all", probability: probability() }];
    case "disk-slow":
      return [{ "disk-slow": one(), add: formatDuration(luck.spanUs(1_000, 200_000)) }];
  }
}

/** Picks a link from one replica to one or more others. */
function drawLink(replicas: readonly string[], luck: Luck): readonly [string, string | readonly string[]] {
  const from = luck.pick(replicas);
  const others = replicas.filter((name) => name !== from);
  return [from, luck.chance(0.5) ? luck.pick(others) : luck.some(others)];
}

function drawPartition(replicas: readonly string[], luck: Luck): DocumentData {
  const side = luck.some(replicas);
  const rest = replicas.filter((name) => !side.includes(name));
  return rest.length === 0 ? { isolate: luck.pick(replicas) } : { partition: [side, rest] };
}
