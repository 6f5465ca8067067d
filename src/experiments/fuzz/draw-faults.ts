import { formatDuration } from "../../base/index.ts";
import { roundToMs, type FuzzRandom } from "./random.ts";
import type { FuzzTarget, RawScenario } from "./fuzz-target.ts";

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

export type FaultKind = (typeof FAULT_KINDS)[number] | "scale" | "deploy";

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

/** Returns the fault kinds that apply to a scenario with this many replicas, and these replica sets. */
export function kindsFor(
  replicas: number,
  replicaSets: FuzzTarget["replicaSets"] = [],
): readonly FaultKind[] {
  return [
    ...FAULT_KINDS.filter((kind) => replicas > 1 || !BETWEEN_REPLICAS.includes(kind)),
    ...(["scale", "deploy"] as const).filter((kind) => replicaSets.some((set) => supports(set, kind))),
  ];
}

function supports(
  { maxReplicas, versions }: FuzzTarget["replicaSets"][number],
  kind: "scale" | "deploy",
): boolean {
  return (kind === "scale" ? maxReplicas : versions.length) > 1;
}

/** The parameters for generating a trial's faults. */
export interface FaultProfile {
  readonly kinds: readonly FaultKind[];
  readonly count: number;
  /** Maximum duration of a fault. */
  readonly maxDurationUs: number;
}

interface FaultContext extends Pick<FuzzTarget, "replicas" | "replicaSets" | "hasLeader"> {
  /** Whether the first fault starts immediately. */
  readonly startsImmediately?: boolean;
  /**
   * Times at which messages are likely to be in flight, in microseconds. Half of the faults start shortly after one of
   * these times.
   */
  readonly instants: readonly number[];
}

/** Generates faults in time order. Each starts at or after `fromUs` and ends by `untilUs`. */
export function drawFaults(
  { kinds, count, maxDurationUs }: FaultProfile,
  context: FaultContext,
  fromUs: number,
  untilUs: number,
  rng: FuzzRandom,
): RawScenario[] {
  if (kinds.length === 0) return [];
  const instants = context.instants.filter((us) => us >= fromUs);
  const planned = Array.from({ length: count }, (_, index) => {
    const isNow = index === 0 && context.startsImmediately === true;
    const atUs = isNow ? fromUs : Math.min(untilUs - 1_000, drawTimeUs(instants, fromUs, untilUs, rng));
    // Add this fault's start and end to `instants`, so that the faults generated next are more likely to start just
    // after those times.
    const forUs = Math.min(rng.durationUs(5_000, maxDurationUs), untilUs - atUs);
    instants.push(atUs, atUs + forUs);
    return { atUs, forUs, faults: drawFault(rng.pick(kinds), context, rng) };
  });
  return planned
    .sort((a, b) => a.atUs - b.atUs)
    .flatMap(({ atUs, forUs, faults }) =>
      faults.map((fault) => ({
        at: formatDuration(atUs),
        ...fault,
        ...(!("scale" in fault || "deploy" in fault) && { for: formatDuration(forUs) }),
      })),
    );
}

function drawTimeUs(instants: readonly number[], fromUs: number, untilUs: number, rng: FuzzRandom): number {
  if (instants.length > 0 && rng.chance(0.5)) return rng.pick(instants) + rng.logUniformUs(1_000, 64_000);
  return fromUs + roundToMs(rng.below(Math.max(1, untilUs - fromUs)));
}

/** Generates one fault, or a pair for a bidirectional cut. */
function drawFault(
  kind: FaultKind,
  { replicas, replicaSets, hasLeader }: FaultContext,
  rng: FuzzRandom,
): readonly RawScenario[] {
  const pickNode = (): string => (hasLeader && rng.chance(0.3) ? "leader" : rng.pick(replicas));
  const probability = (): number => rng.between(1, 5) / 10;
  switch (kind) {
    case "power failure":
      return [{ crash: "all" }];
    case "crash":
    case "pause":
    case "isolate":
      return [{ [kind]: rng.chance(0.7) ? pickNode() : rng.subset(replicas) }];
    case "partition":
      return [drawPartition(replicas, rng)];
    case "cut": {
      const [from, to] = drawLink(replicas, rng);
      return rng.chance(0.5) ? [{ cut: [from, to] }] : [{ cut: [from, to] }, { cut: [to, from] }];
    }
    case "slow-link":
      return [
        { "slow-link": drawLink(replicas, rng), add: formatDuration(rng.logUniformUs(5_000, 400_000)) },
      ];
    case "packet-loss":
    case "duplicate":
    case "reorder":
      return [{ [kind]: "all", probability: probability() }];
    case "scale":
    case "deploy": {
      const { name, maxReplicas, versions } = rng.pick(replicaSets.filter((set) => supports(set, kind)));
      return kind === "scale"
        ? [{ scale: name, to: rng.between(1, maxReplicas) }]
        : [
            {
              deploy: name,
              version: rng.pick(versions),
              [rng.pick(["rolling", "recreate", "blueGreen"])]: {},
            },
          ];
    }
    case "disk-slow":
      return [{ "disk-slow": pickNode(), add: formatDuration(rng.logUniformUs(1_000, 200_000)) }];
  }
}

/** Picks a link from one replica to one or more others. */
function drawLink(
  replicas: readonly string[],
  rng: FuzzRandom,
): readonly [string, string | readonly string[]] {
  const from = rng.pick(replicas);
  const others = replicas.filter((name) => name !== from);
  return [from, rng.chance(0.5) ? rng.pick(others) : rng.subset(others)];
}

function drawPartition(replicas: readonly string[], rng: FuzzRandom): RawScenario {
  const side = rng.subset(replicas);
  const rest = replicas.filter((name) => !side.includes(name));
  return rest.length === 0 ? { isolate: rng.pick(replicas) } : { partition: [side, rest] };
}
