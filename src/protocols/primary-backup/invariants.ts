import { type Invariant, type NodeNames } from "../../runtime/index.ts";
import type { PrimaryBackupState } from "./state.ts";
import { createLogMatching, isSameRequest } from "../replicated-log/log-matching.ts";
import { entryAt, epochAt, lastIndex, type Entry } from "../replicated-log/log.ts";
import { createAppendList, pushTo, valueAt, type AppendList } from "../../base/index.ts";
import { acksOf } from "./replication.ts";
import type { PrimaryBackupOptions } from "./options.ts";

interface OnePrimaryPerEpochGhost {
  /** The primary of each epoch. */
  readonly primaries: Map<number, number>;
}

const onePrimaryPerEpoch: Invariant<PrimaryBackupState, OnePrimaryPerEpochGhost> = {
  name: "one-primary-per-epoch",
  description: "No two replicas ever lead the same epoch.",
  source: "Liskov & Cowling 2012, §4.2",
  ghost: () => ({ primaries: new Map() }),
  check({ primaries }, { role, epoch }, node, names) {
    if (role !== "primary") return undefined;
    const other = primaries.get(epoch);
    if (other === undefined) primaries.set(epoch, node);
    return other === undefined || other === node
      ? undefined
      : `${names(other)} and ${names(node)} both lead epoch ${epoch}`;
  },
};

const logMatching = createLogMatching<PrimaryBackupState, Entry>(
  {
    name: "log-matching",
    description:
      "If two logs have an entry with the same index and epoch, they are identical up to and including it.",
    source: "Liskov & Cowling 2012, §8.1",
  },
  {
    logOf: ({ log }) => log,
    lastIndex: ({ log }) => lastIndex(log),
    entryAt: ({ log }, index) => entryAt(log, index)!,
    termOf: ({ epoch }) => epoch,
    isSame: (a, b) => a === b || (a.client === b.client && isSameRequest(a.command, b.command)),
  },
);

/**
 * An acknowledged log entry: the epoch in which it was created (`epoch`), and the epoch in which a primary first
 * acknowledged it (`inEpoch`).
 */
interface Acknowledged {
  readonly epoch: number;
  readonly inEpoch: number;
}

interface DurabilityGhost {
  /** Acknowledged entries. Entry i is at index i − 1. */
  readonly acknowledged: AppendList<Acknowledged>;
  /**
   * The progress of the check that a primary's log contains all acknowledged entries, indexed by node. `epoch` is the
   * epoch in which the node was last seen as primary. `compared` is the number of acknowledged entries checked so far
   * in that epoch.
   */
  readonly epoch: number[];
  readonly compared: number[];
  /**
   * For each node, the highest log index that it has acknowledged as primary, as of the previous check. The next check
   * resumes after this index.
   */
  readonly own: number[];
}

/**
 * Checks that no acknowledged write is lost in a failover:
 * - A primary's log must contain every entry that was acknowledged in an earlier epoch. This includes entries that the
 *   old primary acknowledges after the new one has taken over.
 * - Two primaries must never acknowledge different entries at the same index.
 */
const durability: Invariant<PrimaryBackupState, DurabilityGhost, PrimaryBackupOptions> = {
  name: "durability",
  description:
    "With fencing and acknowledgments from at least a majority, an acknowledged write is in the log of every later primary.",
  source: "Liskov & Cowling 2012, §4.2, §8.1",
  inapplicableReason: unmetCondition,
  ghost: (nodes) => ({
    acknowledged: createAppendList(),
    epoch: new Array<number>(nodes).fill(-1),
    compared: new Array<number>(nodes).fill(0),
    own: new Array<number>(nodes).fill(0),
  }),
  check(ghost, state, node, names) {
    if (state.role !== "primary") return undefined;
    if (ghost.epoch[node] !== state.epoch) {
      ghost.epoch[node] = state.epoch;
      ghost.compared[node] = 0;
      ghost.own[node] = 0;
    }
    return recordOwn(ghost, state, node, names) ?? compareEarlier(ghost, state, node, names);
  },
};

function recordOwn(
  ghost: DurabilityGhost,
  state: PrimaryBackupState,
  node: number,
  names: NodeNames,
): string | undefined {
  for (let index = ghost.own[node]! + 1; index <= state.acknowledged; index++) {
    const epoch = epochAt(state.log, index);
    const before = valueAt(ghost.acknowledged, index - 1);
    if (before === undefined) pushTo(ghost.acknowledged, { epoch, inEpoch: state.epoch });
    else if (before.epoch !== epoch)
      return `${names(node)} acknowledged entry ${index} of epoch ${epoch}, but an entry of epoch ${before.epoch} was already acknowledged at that index`;
  }
  ghost.own[node] = state.acknowledged;
  return undefined;
}

function compareEarlier(
  { acknowledged, compared }: DurabilityGhost,
  state: PrimaryBackupState,
  node: number,
  names: NodeNames,
): string | undefined {
  for (let at = compared[node]!; at < acknowledged.length; at++) {
    const { epoch, inEpoch } = valueAt(acknowledged, at)!;
    if (inEpoch >= state.epoch || epochAt(state.log, at + 1) === epoch) continue;
    return `${names(node)} leads epoch ${state.epoch} without entry ${at + 1} of epoch ${epoch}, acknowledged in epoch ${inEpoch}`;
  }
  compared[node] = acknowledged.length;
  return undefined;
}

/**
 * Returns why the durability invariant does not apply with these options, or undefined if it applies.
 *
 * The invariant holds only if both a write and a takeover need a majority. Some replica then takes part in both. That
 * replica either stored the write before the takeover, or rejects the write afterward.
 */
function unmetCondition(options: PrimaryBackupOptions, replicas: number): string | undefined {
  if (!options.fencing) return "without fencing an acknowledged write may be discarded";
  if (options.unreachable === "skip") return "a write does not wait for backups that are unreachable";
  const copies = acksOf(options, replicas) + 1;
  return copies > replicas / 2
    ? undefined
    : `a write is acknowledged by ${copies} of ${replicas} replicas, which is not a majority`;
}

/** The guarantees of fencing and majority acknowledgment, plus log matching, which holds in every mode. */
export const invariants: readonly Invariant[] = [onePrimaryPerEpoch, logMatching, durability];
