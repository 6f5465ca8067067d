import * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import { duration, positiveDuration, wholeNumber, type OptionProblem } from "../../runtime/index.ts";

const PLACEMENTS = ["ring", "first"] as const;
const VERSIONS = ["physical", "lamport", "vector"] as const;
const CONFLICTS = ["lww", "siblings"] as const;

/** Deliberate mistakes, each one line at the rule it breaks; a checker that does not find them is no checker. */
const BUGS = ["none", "ack-before-write", "newest-by-arrival"] as const;

/** Points of all nodes together on the rings that all of them keep. */
const MOST_POINTS = 1_000_000;

/** The slots of one operation are counted in the bits of one number. */
const MOST_COPIES = 30;

export interface QuorumOptions {
  /** Copies of each key; answers that a read waits for; acknowledgements that a write waits for. 1 ≤ r, w ≤ n. */
  readonly n: number;
  readonly r: number;
  readonly w: number;
  readonly placement: (typeof PLACEMENTS)[number];
  readonly virtualNodes: number;
  readonly versions: (typeof VERSIONS)[number];
  readonly conflicts: (typeof CONFLICTS)[number];
  readonly readRepair: boolean;
  readonly sloppy: boolean;
  readonly hintedHandoff: boolean;
  readonly handoffIntervalUs: number;
  /** Time between a node's comparisons with a peer; 0 for none. */
  readonly antiEntropyIntervalUs: number;
  /** Time from a deletion until a replica forgets it. By default, tombstones are kept. */
  readonly tombstoneTtlUs?: number;
  /** A coordinator takes a replica that has not answered for this long for unreachable. */
  readonly timeoutUs: number;
  readonly bug: (typeof BUGS)[number];
}

/** The program's options in a scenario. */
export const quorumOptions = z
  .strictObject({
    n: wholeNumber(1, MOST_COPIES).prefault(3).describe("number of replicas that hold each key"),
    r: wholeNumber(1, MOST_COPIES).prefault(2).describe("number of replicas that a read waits for"),
    w: wholeNumber(1, MOST_COPIES).prefault(2).describe("number of replicas that a write waits for"),
    placement: z
      .enum(PLACEMENTS)
      .default("ring")
      .describe("replicas of a key: ring, the next n nodes on a hash ring; first, always the first n nodes"),
    virtualNodes: wholeNumber(1, 1_000).prefault(16).describe("points of each node on the ring"),
    versions: z
      .enum(VERSIONS)
      .default("physical")
      .describe(
        "order of the versions of a key: by the coordinator's physical clock; by its Lamport clock, which may be behind that of an earlier write's coordinator, so that reads are stale even with r + w > n and no failure; or by version vectors",
      ),
    conflicts: z
      .enum(CONFLICTS)
      .default("lww")
      .describe(
        "concurrent versions: lww, the last write wins; siblings, with version vectors only, all are kept until a session with a token has read them and writes",
      ),
    readRepair: z
      .boolean()
      .default(true)
      .describe("a read sends the newest version to replicas that answered with an older one"),
    sloppy: z.boolean().default(false).describe("stand-ins for unreachable replicas count towards r and w"),
    hintedHandoff: z
      .boolean()
      .default(false)
      .describe("stand-ins keep writes for unreachable replicas and hand them over later"),
    handoffInterval: positiveDuration
      .prefault("200ms")
      .describe("time between a stand-in's attempts to hand over"),
    antiEntropyInterval: duration
      .prefault("0")
      .describe(
        "time between a node's comparisons of its Merkle tree with that of a random other node; 0: never",
      ),
    tombstoneTtl: duration
      .optional()
      .describe(
        "deleted keys are remembered for this long, then each replica forgets them; for ever unless given. A replica that was away for longer may bring the old value back",
      ),
    timeout: positiveDuration
      .prefault("100ms")
      .describe("time without an answer after which a replica counts as unreachable"),
    bug: z.enum(BUGS).default("none").describe("a deliberate mistake, for checkers to find"),
  })
  .transform(({ handoffInterval, antiEntropyInterval, tombstoneTtl, timeout, ...rest }): QuorumOptions => ({
    handoffIntervalUs: handoffInterval,
    antiEntropyIntervalUs: antiEntropyInterval,
    timeoutUs: timeout,
    ...rest,
    ...(tombstoneTtl === undefined ? {} : { tombstoneTtlUs: tombstoneTtl }),
  }));

/** Problems of the options that depend on the replicas' names. */
export function quorumProblems(
  { n, r, w, versions, conflicts, placement, virtualNodes, tombstoneTtlUs }: QuorumOptions,
  replicas: readonly string[],
): readonly OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (n > replicas.length) {
    problems.push({
      option: "n",
      problem: `${n} copies need ${n} nodes, and there are ${replicas.length}`,
      found: String(n),
      accepted: [`1 to ${replicas.length}`],
    });
  }
  for (const [option, quorum, act] of [
    ["r", r, "read"],
    ["w", w, "write"],
  ] as const) {
    if (quorum <= n) continue;
    problems.push({
      option,
      problem: `a ${act} cannot wait for ${quorum} of ${n} replicas`,
      found: String(quorum),
      accepted: [`1 to ${n}`],
    });
  }
  const mostPoints = Math.floor(MOST_POINTS / (replicas.length * replicas.length));
  if (placement === "ring" && virtualNodes > mostPoints) {
    problems.push({
      option: "virtualNodes",
      problem: `${replicas.length} nodes with ${virtualNodes} points each make too large a ring`,
      found: String(virtualNodes),
      accepted: mostPoints === 0 ? ["placement: first"] : [`1 to ${mostPoints}`, "placement: first"],
    });
  }
  if (conflicts === "siblings" && versions !== "vector") {
    problems.push({
      option: "conflicts",
      problem: `${versions} timestamps order all versions, so none are ever siblings`,
      found: conflicts,
      accepted: ["lww", "siblings with versions: vector"],
    });
  }
  if (tombstoneTtlUs !== undefined && versions !== "physical") {
    problems.push({
      option: "tombstoneTtl",
      problem: `${versions} timestamps do not say how long ago a key was deleted`,
      found: formatDuration(tombstoneTtlUs),
      accepted: ["versions: physical", "no tombstones: deletions are remembered for ever"],
    });
  }
  return problems;
}
