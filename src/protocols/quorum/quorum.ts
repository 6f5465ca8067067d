import {
  createProgramEntry,
  toCanonicalJson,
  type ClientRequest,
  type Context,
  type Invariant,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { untriggeredBug } from "../bug.ts";
import { onAntiEntropyTimer, onDigests, onLeaves } from "./anti-entropy.ts";
import { quorumDemand } from "./demand.ts";
import {
  acknowledge,
  contents,
  dropCopy,
  dropHint,
  liveHints,
  storeCopy,
  storeHint,
  syncWrites,
  takeDue,
} from "./storage.ts";
import { describe, describeCell } from "./describe.ts";
import {
  MESSAGES,
  OWN_COPY,
  sizeBytes,
  type AnyMessage,
  type Handoff,
  type HandoffReply,
  type KeyedCopy,
  type Repair,
  type Write,
} from "./messages.ts";
import { quorumOptions, quorumProblems, type QuorumOptions } from "./options.ts";
import { onReadReply, onReadTimeout, readReply, startRead } from "./reads.ts";
import { onRepairMessage, onRepairTimeout, startRepair } from "./repair.ts";
import { onRingMessage, onRingTimer, startChange } from "./ring-changes.ts";
import {
  isBeingRemoved,
  ownsKey,
  RING_COMMANDS,
  versionOf,
  writeReplicasOf,
  type RingCommand,
} from "./ring.ts";
import { restart, start } from "./start.ts";
import { operationNumber, type QuorumState } from "./state.ts";
import { ANTI_ENTROPY_TIMER, armHandoff, OPERATION_TIMER, RING_TIMER, UPKEEP_TIMER } from "./timers.ts";
import { onWriteReply, onWriteTimeout, startWrite } from "./writes.ts";
import { isDeleted, newestOf, subsumes, type Copy } from "./copies.ts";
import { PersistentMap, pluralize } from "../../base/index.ts";
import { describeCommand } from "../state-machine.ts";

/**
 * Each node's data, by key, as of the previous check. The `monotonic-versions` invariant compares the current data with
 * it.
 */
interface PreviousCopies {
  readonly byNode: PersistentMap<string, Copy>[];
}

/**
 * Checks that a replica's copy of a key never moves back to an older version. The check resets on a restart, which
 * loses versions that were not yet durable.
 */
const monotonicVersions: Invariant<QuorumState, PreviousCopies> = {
  name: "monotonic-versions",
  description:
    "A replica never replaces its copy of a key with one that does not supersede it, except when it purges a tombstone.",
  source: "DeCandia et al. 2007, §4.4",
  ghost: (nodes) => ({ byNode: Array.from({ length: nodes }, () => new PersistentMap<string, Copy>()) }),
  check({ byNode }, { changedKey, copies }, node) {
    const copy = copies.get(changedKey);
    const before = byNode[node]!.get(changedKey);
    if (copy === before) return undefined;
    if (copy === undefined) {
      byNode[node]!.delete(changedKey);
      return undefined;
    }
    byNode[node]!.set(changedKey, copy);
    if (before === undefined || subsumes(copy, before)) return undefined;
    return `an older version of ${changedKey} replaced a newer one`;
  },
  onRestart: ({ byNode }, node) => byNode[node]!.clear(),
};

const invariants: readonly Invariant[] = [monotonicVersions];

/**
 * Dynamo-style leaderless replication. The node that receives a request coordinates it. Each key has n replicas, a
 * write waits for w of them, and a read waits for r.
 *
 * Giuseppe DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007. Section numbers (§) in this
 * folder refer to that paper unless stated otherwise.
 */
export const quorum: Program<QuorumState, AnyMessage, QuorumOptions> = {
  name: "quorum",
  messages: MESSAGES,
  timers: [OPERATION_TIMER, UPKEEP_TIMER, ANTI_ENTROPY_TIMER, RING_TIMER],
  init: start,
  onRestart: restart,
  onMessage,
  onTimer,
  disk: { onDisk },
  network: { sizeBytes },
  timing: {
    readsWallClock: ({ versions }) => versions !== "lamport",
    usesTimeOfDay: ({ versions }) => versions !== "lamport",
  },
  admin: {
    commands: ["repair", ...RING_COMMANDS],
    commandTargets: "one",
    targetlessCommands: ["repair"],
    onCommand: (state, command, target, ctx, id) =>
      command === "repair"
        ? startRepair(state, id, ctx)
        : startChange(state, command as RingCommand, target ?? state.self, id, ctx),
    membershipCommands: ({ initialMembers }) =>
      initialMembers === undefined ? [] : ["join", "decommission"],
  },
  config: {
    sharedOptions: ["n", "placement", "virtualNodes", "versions", "initialMembers"],
    untriggeredOptions: ({ observed }, neverFired) => ({
      timeout: neverFired(OPERATION_TIMER),
      hintTtl: observed.hasExpiredHint !== true && "no hint expired",
      readRepair: observed.hasStaleReply !== true && "no read found a stale replica",
      bug: untriggeredBug(observed),
    }),
    ineffectiveOptions: (
      { placement, hintedHandoff, sloppy, n, tombstoneGc, tombstoneTtlUs, initialMembers },
      { replicas, hasDeletes, hasReads, hasWrites, isOperated },
    ) => {
      const isAlone = replicas === 1 && "the system has only one node";
      const noFallback =
        n === replicas && "every node is a replica of every key, so there is no fallback replica";
      const noDeletes = !hasDeletes && "no client deletes a key";
      const noRepair = tombstoneGc === "repair" && !isOperated && "no `admin` fault runs a repair";
      return {
        r: !hasReads && "no client reads",
        w: !hasWrites && "no client writes",
        readRepair:
          (!hasReads && "no client reads") || (n === 1 && !sloppy && "each key has only one replica"),
        placement: isAlone,
        initialMembers: initialMembers === replicas && !isOperated && "no `admin` fault changes the ring",
        antiEntropyInterval: isAlone,
        virtualNodes: isAlone || (placement !== "ring" && "it applies only to `placement: ring`"),
        handoffInterval: (!hintedHandoff && "it requires `hintedHandoff`") || noFallback,
        hintTtl: (!hintedHandoff && "it requires `hintedHandoff`") || noFallback,
        tombstoneTtl: noDeletes || noRepair,
        tombstoneGc: noDeletes || (tombstoneTtlUs === undefined && noRepair),
        sloppy: noFallback,
        hintedHandoff: noFallback,
      };
    },
  },
  store: {
    usesEngine: true,
    contents,
    ownsKey,
    tokens: () => "honored",
    keepsLatestWrite: ({ conflicts }) => conflicts === "lww",
  },
  replication: {
    membersOf: ({ ring, placement }) => ({
      version: ring?.changes.reduce((sum, change) => sum + versionOf(change), 0) ?? 0,
      nodes: placement.nodes,
    }),
  },
  server: { unsupportedOperations: ["cas"] },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    describeCell,
    notes: [
      "version",
      "discard",
      "conflict",
      "read-repair",
      "hint",
      "handoff",
      "anti-entropy",
      "forget",
      "hint-expired",
      "repair",
      "repair-failed",
      "streamed",
      "ring-change",
    ],
    keyEvents: [
      "conflict",
      "read-repair",
      "hint",
      "handoff",
      "anti-entropy",
      "forget",
      "hint-expired",
      "repair",
      "repair-failed",
      "ring-change",
    ],
    assumptions: [
      "There is no compare-and-set: quorums do not provide mutual exclusion between operations.",
      "r + w > n is not linearizable: a read that overlaps a write may see it while a later read does not, and a write that timed out may have reached some replicas.",
      "With timestamps, a write is lost if its coordinator's clock is behind the timestamp of an earlier write. A Lamport clock is behind until its node learns of that write, so reads can be stale without any failure, even if r + w > n.",
      "A request that arrives twice is executed twice and creates two versions.",
      "A replica serves a version as soon as it receives it, and acknowledges it once it is on disk.",
      "A node is considered unreachable from a timeout until its next message arrives; there is no gossip of failures.",
      "A write that would add a sibling to 100 existing ones is rejected until a session that has read them writes the key.",
      "A repair compares all keys without Merkle trees, involves only their replicas, and does not wait for hints.",
      "The ring changes only through admin commands, one node at a time, and each change waits for all members. Nodes never delete the keys that they no longer own.",
    ],
  },
};

export const entry = createProgramEntry({
  program: quorum,
  options: quorumOptions,
  problems: quorumProblems,
  demand: quorumDemand,
});

function onMessage(state: QuorumState, from: NodeId, message: AnyMessage, ctx: Context): void {
  if (state.suspects.size > 0) state.suspects.delete(from);
  switch (message.kind) {
    case "Request":
      onRequest(state, from, message, ctx);
      return;
    case "Write":
      onWrite(state, from, message, ctx);
      return;
    case "WriteReply":
      onWriteReply(state, from, message, ctx);
      return;
    case "Read":
      ctx.afterRead(message.key).send(from, readReply(state, message.operation, message.key));
      return;
    case "ReadReply":
      onReadReply(state, from, message, ctx);
      return;
    case "Repair":
      onRepair(state, message, ctx);
      return;
    case "Handoff":
      onHandoff(state, from, message, ctx);
      return;
    case "HandoffReply":
      onHandoffReply(state, from, message, ctx);
      return;
    case "Digests":
      onDigests(state, from, message, ctx);
      return;
    case "Leaves":
      onLeaves(state, from, message, ctx);
      return;
    case "Scan":
    case "ScanReply":
    case "Sync":
    case "SyncReply":
    case "Purge":
      onRepairMessage(state, from, message, ctx);
      return;
    case "Ring":
    case "RingReply":
      onRingMessage(state, from, message, ctx);
      return;
    case "Response":
  }
}

function onTimer(state: QuorumState, name: string, ctx: Context, key: number): void {
  switch (name) {
    case UPKEEP_TIMER:
      if (key === 0) onHandoffTimer(state, ctx);
      else onTombstoneTimer(state, key, ctx);
      return;
    case ANTI_ENTROPY_TIMER:
      onAntiEntropyTimer(state, ctx);
      return;
    case RING_TIMER:
      onRingTimer(state, key, ctx);
      return;
    default:
      onOperationTimeout(state, operationNumber(state, key), ctx);
  }
}

function onOperationTimeout(state: QuorumState, operation: number, ctx: Context): void {
  if (state.repair?.operation === operation) onRepairTimeout(state, state.repair, ctx);
  const pending = state.pending.get(operation);
  if (pending === undefined) return;
  if (pending.kind === "write") onWriteTimeout(state, operation, pending, ctx);
  else onReadTimeout(state, operation, pending, ctx);
}

function onDisk(state: QuorumState, sync: number, ctx: Context): void {
  for (const { to, message } of takeDue(state, sync)) {
    if (to === state.self) onMessage(state, to, message, ctx);
    else ctx.send(to, message);
  }
  syncWrites(state, ctx);
}

/** Handles a client request. The receiving node coordinates the operation (§4.5). */
function onRequest(state: QuorumState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, f } = request;
  const members = state.placement.nodes;
  if (state.ring !== undefined && !members.includes(state.self)) {
    // Ring changes do not wait for this node, so its view may be too old to coordinate with.
    const leader = members[Math.floor(ctx.random() * members.length)];
    ctx.respond(from, { session, id, outcome: "redirect", ...(leader === undefined ? {} : { leader }) });
  } else if (f === "read") startRead(state, from, request, ctx);
  else if (f === "write" && isReady(state)) startWrite(state, from, request, ctx);
  else if (f === "write") ctx.respond(from, { session, id, outcome: "redirect" });
  else ctx.respond(from, { session, id, outcome: "fail", error: "unsupported" });
}

/**
 * Returns whether the node can coordinate writes. After a restart, it must first persist its new incarnation, so that
 * its coordinator ID is never reused (see `Copy`).
 */
function isReady({ incarnation, storage }: QuorumState): boolean {
  return incarnation === 0 || storage.completed > 0;
}

/**
 * Purges a tombstone whose TTL has expired.
 *
 * A deletion writes null and leaves a tombstone, which wins over older versions and must outlive all of them. Once a
 * replica has purged it, an older value from another node looks like the newest, and read repair, handoff and
 * anti-entropy spread that value like any other write.
 *
 * Cassandra purges a tombstone `gc_grace_seconds` after the deletion (10 days by default) and requires every replica to
 * be repaired within that time (Apache Cassandra Documentation, "Tombstones").
 */
function onTombstoneTimer(state: QuorumState, timer: number, ctx: Context): void {
  const { byTimer } = state.tombstones!;
  const [key, time] = byTimer.get(timer)!;
  byTimer.delete(timer);
  const held = state.copies.get(key);
  if (held === undefined || !isDeleted(held) || newestOf(held).time !== time) return;
  dropCopy(state, key, ctx);
  ctx.annotate("forget", `purges the tombstone of ${key}`);
}

/** Returns a short summary of a message. */
function describeMessage(message: AnyMessage, names: NodeNames): string {
  switch (message.kind) {
    case "Write":
      return `${message.key} ${formatValues(message.copy)}${message.hintFor === OWN_COPY ? "" : `, for ${names(message.hintFor)}`}`;
    case "WriteReply":
    case "SyncReply":
      return "ack";
    case "Scan":
      return "all keys ?";
    case "ScanReply":
    case "Sync":
    case "Purge":
      return pluralize(message.entries.length, "key");
    case "Read":
      return `${message.key} ?`;
    case "ReadReply":
      return message.copy === null ? "nothing" : formatValues(message.copy);
    case "Repair":
      return `${message.key} ${formatValues(message.copy)}`;
    case "Handoff":
    case "HandoffReply":
      return message.entries.map(([key, copy]) => `${key} ${formatValues(copy)}`).join(", ");
    case "Ring":
    case "RingReply":
      return message.entries.length > 0 ? pluralize(message.entries.length, "key") : "view of the ring";
    case "Digests":
      return `level ${message.level}, ${message.places.length} of the tree`;
    case "Leaves":
      return `ranges: ${message.leaves.length}, keys: ${message.entries.length}`;
    case "Request":
      return describeCommand(message);
    case "Response":
      return message.outcome === "redirect" && message.leader !== undefined
        ? `redirect to ${names(message.leader)}`
        : message.outcome;
  }
}

function formatValues({ versions }: Copy): string {
  return versions.map(({ value }) => toCanonicalJson(value)).join(" and ");
}

/** Stores a version from a coordinator, either as a home replica or as a hint for an unreachable one. */
function onWrite(state: QuorumState, from: NodeId, message: Write, ctx: Context): void {
  const { operation, key, copy, hintFor } = message;
  if (hintFor === OWN_COPY) storeCopy(state, key, copy, ctx);
  else storeHint(state, hintFor, key, copy, ctx);
  acknowledge(state, from, { kind: "WriteReply", operation }, ctx);
}

function onRepair(state: QuorumState, { key, copy }: Repair, ctx: Context): void {
  storeCopy(state, key, copy, ctx, true);
  syncWrites(state, ctx);
}

/** Stores the hints that a fallback replica held for this node (§4.6). */
function onHandoff(state: QuorumState, from: NodeId, { entries }: Handoff, ctx: Context): void {
  for (const [key, copy] of entries) storeCopy(state, key, copy, ctx, true);
  acknowledge(state, from, { kind: "HandoffReply", entries }, ctx);
}

/** Maximum number of hints in one message. */
const MAX_ENTRIES = 64;

/**
 * Performs hinted handoff (§4.6). A fallback replica periodically sends its hints to their owner, and deletes them once
 * the owner has persisted them.
 */
function onHandoffTimer(state: QuorumState, ctx: Context): void {
  for (const owner of state.hints.keys()) {
    const entries = liveHints(state, owner, MAX_ENTRIES, ctx).filter(
      (hint) => !readdressHint(state, owner, hint, ctx),
    );
    if (entries.length > 0) ctx.send<Handoff>(owner, { kind: "Handoff", entries });
  }
  armHandoff(state, ctx);
}

/** Moves a hint to the key's current replicas if its owner is no longer among them. Returns whether it did. */
function readdressHint(state: QuorumState, owner: NodeId, [key, copy]: KeyedCopy, ctx: Context): boolean {
  if (state.ring === undefined) return false;
  const replicas = writeReplicasOf(state, key).filter((node) => !isBeingRemoved(state, node));
  if (replicas.length === 0 || replicas.includes(owner)) return false;
  for (const node of replicas) {
    if (node === state.self) storeCopy(state, key, copy, ctx, true);
    else storeHint(state, node, key, copy, ctx);
  }
  dropHint(state, owner, key, ctx);
  syncWrites(state, ctx);
  return true;
}

function onHandoffReply(state: QuorumState, owner: NodeId, { entries }: HandoffReply, ctx: Context): void {
  let dropped = 0;
  for (const [key, copy] of entries) {
    const hinted = state.hints.get(owner)?.get(key);
    if (hinted === undefined || !subsumes(copy, hinted)) continue;
    dropHint(state, owner, key, ctx);
    dropped++;
  }
  if (dropped > 0)
    ctx.annotate("handoff", `hands off ${pluralize(dropped, "key")} to ${ctx.nameOf(owner)}`, dropped);
  syncWrites(state, ctx);
}
