import type { Fault, PlannedFault } from "../../runtime/index.ts";
import { sampleUs, meanUs, type RandomStream } from "../../kernel/index.ts";
import { earliestUs } from "./fault-plan.ts";
import type { Nemesis, NemesisKind } from "../schema/fault-schema.ts";

/** The default quiet period at the end of the run, which lets the system recover. */
const DEFAULT_QUIET_PERIOD_US = 5_000_000;
/** The maximum expected number of faults that a nemesis may generate. */
export const MAX_NEMESIS_FAULTS = 10_000;
/**
 * A hard limit on the number of generated faults. Validation limits only the expected number, which is based on the
 * mean gap between faults (`every`). This limit is reached only if the sampled gaps are mostly far shorter than their
 * mean.
 */
const HARD_FAULT_LIMIT = 2 * MAX_NEMESIS_FAULTS;

/** Returns the expected number of faults that a nemesis generates. */
export function expectedNemesisFaults(nemesis: Nemesis, untilUs: number): number {
  const gapUs = Math.max(1, meanUs(nemesis.every));
  return Math.max(0, (endOf(nemesis, untilUs) - nemesis.from) / gapUs);
}

/** Returns whether the earliest possible fault occurs before the nemesis stops. */
export function canInjectFault(nemesis: Nemesis, untilUs: number): boolean {
  return nemesis.from + Math.max(1, earliestUs(nemesis.every)) < endOf(nemesis, untilUs);
}

function endOf(nemesis: Nemesis, untilUs: number): number {
  return nemesis.until ?? Math.max(0, untilUs - (nemesis.quietPeriod ?? DEFAULT_QUIET_PERIOD_US));
}

/**
 * Generates the faults of a nemesis in sequence, each with a random kind, target and duration. When the nemesis stops,
 * it heals the network and resumes and restarts all nodes. Targets are chosen here, except for the leader and the replicas of a
 * replica set, which are resolved when the fault is injected.
 */
export function planNemesis(
  nemesis: Nemesis,
  replicas: readonly string[],
  untilUs: number,
  random: RandomStream,
): PlannedFault[] {
  const endUs = endOf(nemesis, untilUs);
  if (!canInjectFault(nemesis, untilUs)) return [];
  const planned: PlannedFault[] = [];
  let atUs = nemesis.from;
  while (planned.length < HARD_FAULT_LIMIT) {
    atUs += Math.max(1, sampleUs(nemesis.every, random));
    if (atUs >= endUs) break;
    const kind = nemesis.kinds[Math.floor(random() * nemesis.kinds.length)]!;
    const forUs = Math.min(Math.max(1, sampleUs(nemesis.for, random)), endUs - atUs);
    planned.push({ atUs, fault: drawFault(kind, replicas, forUs, random) });
  }
  return [...planned, ...planQuietPeriod(endUs, untilUs)];
}

/**
 * Returns the actions that start the quiet period, the fault-free time between the end of the nemesis and the end of
 * the run. They heal all faults, and resume and restart all nodes.
 */
function planQuietPeriod(endUs: number, untilUs: number): PlannedFault[] {
  if (endUs >= untilUs) return [];
  const all = ["all"];
  const faults: Fault[] = [
    { do: "heal", what: "all" },
    { do: "resume", nodes: all },
    { do: "restart", nodes: all },
  ];
  return faults.map((fault) => ({ atUs: endUs, fault }));
}

function drawFault(
  kind: NemesisKind,
  replicas: readonly string[],
  forUs: number,
  random: RandomStream,
): Fault {
  const pickReplica = (): string => replicas[Math.floor(random() * replicas.length)]!;
  const allLinks = { from: ["all"], to: ["all"] };
  switch (kind) {
    case "crash":
    case "pause":
    case "isolate":
      return { do: kind, nodes: [pickReplica()], forUs };
    case "crash-leader":
      return { do: "crash", nodes: ["leader"], forUs };
    case "pause-leader":
      return { do: "pause", nodes: ["leader"], forUs };
    case "isolate-leader":
      return { do: "isolate", nodes: ["leader"], forUs };
    case "partition":
      return { do: "partition", groups: drawHalves(replicas, random), forUs };
    case "bridge":
    case "majority-ring":
      return { do: "partition", groups: kind, forUs };
    case "cut":
      return { do: "cut", ...drawLink(replicas, random), forUs };
    case "slow-link":
      return {
        do: "slow-link",
        from: [pickReplica()],
        to: ["all"],
        factor: 1 + Math.floor(random() * 20),
        addUs: 0,
        forUs,
      };
    case "packet-loss":
    case "duplicate":
    case "reorder":
      return { do: kind, ...allLinks, probability: Math.round(random() * 50) / 100, forUs };
    case "clock-step":
      return { do: "clock-step", nodes: [pickReplica()], byUs: Math.round((random() - 0.5) * 2_000_000) };
    case "clock-drift":
      return {
        do: "clock-drift",
        nodes: [pickReplica()],
        ppm: Math.round((random() - 0.5) * 200_000),
        forUs,
      };
    case "disk-stall":
      return { do: "disk-stall", nodes: [pickReplica()], forUs };
    case "slow-node":
      return {
        do: "slow-node",
        nodes: [pickReplica()],
        costUs: Math.floor(random() * 5_000),
        factor: 1,
        forUs,
      };
  }
}

/**
 * Returns a random directed link between two replicas. A single replica yields a link to itself, which has no effect.
 */
function drawLink(replicas: readonly string[], random: RandomStream): { from: string[]; to: string[] } {
  const from = Math.floor(random() * replicas.length);
  const offset = 1 + Math.floor(random() * (replicas.length - 1));
  return { from: [replicas[from]!], to: [replicas[(from + offset) % replicas.length]!] };
}

/** Shuffles the replicas and splits them at a random index. Given two or more replicas, neither side is empty. */
function drawHalves(replicas: readonly string[], random: RandomStream): string[][] {
  const order = replicas.slice();
  for (let index = order.length - 1; index > 0; index--) {
    const other = Math.floor(random() * (index + 1));
    [order[index], order[other]] = [order[other]!, order[index]!];
  }
  const cut = 1 + Math.floor(random() * Math.max(1, order.length - 1));
  return [order.slice(0, cut), order.slice(cut)];
}
