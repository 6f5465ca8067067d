import type { Context, NodeId, Program } from "../../runtime/index.ts";
import { untriggeredBug } from "../bug.ts";
import { onAntiEntropyTimer, onDigests, onLeaves } from "./anti-entropy.ts";
import { contents } from "./contents.ts";
import { describe, describeCell } from "./describe.ts";
import { describeMessage } from "./describe-message.ts";
import { onHandoffReply, onHandoffTimer } from "./handoff.ts";
import { invariants } from "./invariants.ts";
import { MESSAGES, sizeBytes, type AnyMessage } from "./messages.ts";
import type { QuorumOptions } from "./options.ts";
import { homesOf } from "./placement.ts";
import { onReadReply, onReadTimeout, readReply } from "./reads.ts";
import { onHandoff, onRepair, onWrite } from "./replica.ts";
import { onRequest } from "./requests.ts";
import { restart, start } from "./start.ts";
import { operationNumber, type QuorumState } from "./state.ts";
import { syncWrites, takeDue } from "./storage.ts";
import { ANTI_ENTROPY_TIMER, OPERATION_TIMER, UPKEEP_TIMER } from "./timers.ts";
import { onTombstoneTimer } from "./tombstones.ts";
import { onWriteReply, onWriteTimeout } from "./writes.ts";

/**
 * Dynamo-style leaderless replication. The node that receives a request coordinates it. Each key has n replicas, a
 * write waits for w of them, and a read waits for r.
 *
 * Giuseppe DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007. Section numbers (§) in this
 * folder refer to that paper unless stated otherwise.
 */
export const quorum: Program<QuorumState, AnyMessage, QuorumOptions> = {
  name: "quorum",
  sharedOptions: ["n", "placement", "virtualNodes", "versions"],
  messages: MESSAGES,
  timers: [OPERATION_TIMER, UPKEEP_TIMER, ANTI_ENTROPY_TIMER],
  init: start,
  onRestart: restart,
  onMessage,
  onTimer,
  onDisk,
  describe,
  describeMessage,
  describeCell,
  contents,
  ownsKey: ({ placement, self }, key) => homesOf(placement, key).includes(self),
  sizeBytes,
  notes: ["version", "discard", "conflict", "read-repair", "hint", "handoff", "anti-entropy", "forget"],
  keyEvents: ["conflict", "read-repair", "hint", "handoff", "anti-entropy", "forget"],
  tokens: () => "kept",
  unsupportedOperations: ["cas"],
  invariants,
  assumptions: [
    "There is no compare-and-set: quorums do not provide mutual exclusion between operations.",
    "r + w > n is not linearizable: a read that overlaps a write may see it while a later read does not, and a write that timed out may have reached some replicas.",
    "With timestamps, a write is lost if its coordinator's clock is behind the timestamp of an earlier write. A Lamport clock is behind until its node learns of that write, so reads can be stale without any failure, even if r + w > n.",
    "A request that arrives twice is executed twice and creates two versions.",
    "A replica serves a version as soon as it receives it, and acknowledges it once it is on disk.",
    "A node is considered unreachable from a timeout until its next message arrives; there is no gossip of membership or failures.",
    "A write that would add a sibling to 100 existing ones is rejected until a session that has read them writes the key.",
    "A fallback replica hands off a hint regardless of its age. Cassandra drops hints that are older than the tombstone TTL.",
    "Cluster membership never changes.",
  ],
  keepsLatestWrite: ({ conflicts }) => conflicts === "lww",
  readsWallClock: ({ versions }) => versions !== "lamport",
  usesTimeOfDay: ({ versions }) => versions !== "lamport",
  untriggeredOptions: ({ observed }, neverFired) => ({
    timeout: neverFired(OPERATION_TIMER),
    bug: untriggeredBug(observed),
  }),
  ineffectiveOptions: (
    { placement, hintedHandoff, sloppy, n },
    { replicas, hasDeletes, hasReads, hasWrites },
  ) => {
    const isAlone = replicas === 1 && "the system has only one node";
    const noFallback =
      n === replicas && "every node is a replica of every key, so there is no fallback replica";
    return {
      r: !hasReads && "no client reads",
      w: !hasWrites && "no client writes",
      readRepair: (!hasReads && "no client reads") || (n === 1 && !sloppy && "each key has only one replica"),
      placement: isAlone,
      antiEntropyInterval: isAlone,
      virtualNodes: isAlone || (placement !== "ring" && "it applies only to `placement: ring`"),
      handoffInterval: (!hintedHandoff && "it requires `hintedHandoff`") || noFallback,
      tombstoneTtl: !hasDeletes && "no client deletes a key",
      sloppy: noFallback,
      hintedHandoff: noFallback,
    };
  },
};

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
      ctx.send(from, readReply(state, message.operation, message.key));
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
    default:
      onOperationTimeout(state, operationNumber(state, key), ctx);
  }
}

function onOperationTimeout(state: QuorumState, operation: number, ctx: Context): void {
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
