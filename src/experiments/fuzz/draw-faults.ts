import { formatDuration } from "../../base/index.ts";
import { wholeMs, type Luck } from "./random.ts";
import type { DocumentData } from "./subject.ts";

/**
 * Kinds of fault that a search draws unless it is given others. All of them end, and every program is meant to bear them.
 * Clocks that jump and disks that lie are left out: leases and logs rest on the contrary.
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

/** Kinds that need two replicas. */
const BETWEEN_REPLICAS: readonly FaultKind[] = [
  "isolate",
  "partition",
  "cut",
  "slow-link",
  "packet-loss",
  "duplicate",
  "reorder",
];

/** The kinds that can happen to a system of so many replicas. */
export function kindsFor(replicas: number, kinds: readonly FaultKind[] = FAULT_KINDS): readonly FaultKind[] {
  return replicas > 1 ? kinds : kinds.filter((kind) => !BETWEEN_REPLICAS.includes(kind));
}

/** The faults of one trial. */
export interface Trouble {
  readonly kinds: readonly FaultKind[];
  readonly count: number;
  /** Longest duration of one, µs. */
  readonly longestUs: number;
}

interface Surroundings {
  readonly replicas: readonly string[];
  readonly hasLeader: boolean;
  /** The first fault begins at once. */
  readonly isUrgent?: boolean;
  /** Instants near which something is likely to be under way, µs: half of the faults begin shortly after one. */
  readonly instants: readonly number[];
}

/** Faults in order of time. Each begins after `fromUs`, and has ended by `untilUs`. */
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
    // The end of one fault is an instant for the next.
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

/** One fault, or two that belong together. */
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

/** From one replica to another, or to several. */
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
