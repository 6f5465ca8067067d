import { PersistentMap, pluralize, take } from "../../base/index.ts";
import {
  createProgramEntry,
  type Context,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { roleOf } from "../multi-paxos/describe.ts";
import type { AnyMessage } from "../multi-paxos/messages.ts";
import { multiPaxos } from "../multi-paxos/multi-paxos.ts";
import type { PaxosOptions } from "../multi-paxos/options.ts";
import type { PaxosState } from "../multi-paxos/state.ts";
import { describeClientMessage } from "../multi-version/requests.ts";
import { describeVersions, newestValues } from "../multi-version/versions.ts";
import { invariants } from "./invariants.ts";
import {
  certificationOptions,
  type Broadcast,
  type CertificationOptions,
  type CertificationState,
} from "./state.ts";
import {
  broadcast,
  certifyDelivered,
  onBroadcast,
  onRequest,
  RETRANSMIT_US,
  takeStep,
} from "./transactions.ts";

/**
 * Certification-based multi-primary replication, as in Galera Cluster and MySQL Group Replication. Any node executes a
 * transaction on its own snapshot, and then broadcasts the write set in total order. Every node certifies it against
 * the write sets before it, and either applies or discards it.
 *
 * Fernando Pedone, Rachid Guerraoui & André Schiper, "The Database State Machine Approach", 2003. As in Galera, only
 * writes are certified. As in Group Replication, Paxos orders the write sets.
 */
const certification: Program<CertificationState, AnyMessage | Broadcast, CertificationOptions> = {
  name: "certification",
  messages: { ...multiPaxos.messages, Broadcast: { family: "append" } },
  timers: ["step", "broadcast", ...multiPaxos.timers],
  init: (options, ctx) => start(options, multiPaxos.init(orderOptions(options, ctx), ctx), ctx),
  onRestart: (durable, ctx, options) =>
    start(options, multiPaxos.onRestart(durable, ctx, orderOptions(options, ctx)), ctx),
  onMessage(state, from, message, ctx) {
    const { leader } = state.order;
    if (message.kind === "Request") onRequest(state, from, message, ctx);
    else if (message.kind === "Broadcast") onBroadcast(state, message.command, ctx);
    else multiPaxos.onMessage(state.order, from, message, ctx);
    settle(state, leader, ctx);
  },
  onTimer(state, name, ctx, key) {
    if (name === "step") {
      // A transaction can end while it waits for the disk, before its timer is set.
      if (state.active.has(key)) takeStep(state, state.active.get(key)!, ctx);
    } else if (name === "broadcast") broadcast(state, state.active.get(key)!, ctx);
    else multiPaxos.onTimer(state.order, name, ctx, key);
  },
  disk: {
    onDisk(state, token, ctx) {
      const { leader } = state.order;
      multiPaxos.disk!.onDisk!(state.order, token, ctx);
      settle(state, leader, ctx);
    },
  },
  timing: { workTimers: ["step"], readsWallClock: () => false },
  config: {
    sharedOptions: ["firstCommitterWins"],
    fixedReasons: {
      firstCommitterWins:
        "every node must certify a transaction by the same rule, and the model cannot switch all nodes at the same point of the commit order",
    },
    untriggeredOptions: ({ hadConflict }) => ({
      firstCommitterWins: !hadConflict && "no concurrent transactions wrote the same key",
    }),
    ineffectiveOptions: (_, { replicas, hasWrites }) => ({
      firstCommitterWins:
        (replicas === 1 && "the system has only one node") || (!hasWrites && "no client writes"),
    }),
  },
  store: {
    usesEngine: true,
    contents: ({ versions }) => newestValues(versions),
    appliedLogs: ({ clock }) => [{ length: clock }],
    tokens: () => "ignored",
  },
  replication: {
    roleOf: ({ order }) => roleOf(order),
    roles: ["leader", "candidate", "follower"],
    termLabel: "ballot",
    needsMajority: () => true,
  },
  server: {
    unsupportedOperations: ["cas", "scan"],
    workloads: () => ["key-value", "write-then-read", "transactions"],
  },
  safety: { invariants },
  display: {
    describe,
    describeMessage,
    notes: [...multiPaxos.display.notes!, "abort", "overwrite"],
    keyEvents: ["abort", "overwrite"],
    assumptions: [
      "Every node executes transactions. The leader only orders their write sets, with Multi-Paxos.",
      "A transaction reads the snapshot of its node, which may lack commits of other nodes. A node without a majority still serves reads.",
      "There are no locks: a conflict aborts a transaction at certification, even if both transactions ran on the same node.",
      "A node applies a write set immediately, so there is no flow control. A node that was down fetches the log instead of a snapshot.",
    ],
  },
};

export const entry = createProgramEntry({ program: certification, options: certificationOptions });

const HEARTBEATS_PER_TIMEOUT = 5;

function orderOptions({ suspectTimeout }: CertificationOptions, ctx: Context): PaxosOptions {
  return {
    proposers: "distinguished",
    heartbeatIntervalUs: Math.ceil(suspectTimeout / HEARTBEATS_PER_TIMEOUT),
    electionTimeoutUs: [suspectTimeout, 1.5 * suspectTimeout],
    backoff: { kind: "constant", us: 0 },
    retransmitIntervalUs: RETRANSMIT_US,
    initialLeader: ctx.nameOf(ctx.replicas[0]!),
    bug: "none",
  };
}

/** Creates the state by certifying the log. Transactions that were executing during a crash leave no trace. */
function start(options: CertificationOptions, order: PaxosState, ctx: Context): CertificationState {
  const state: CertificationState = {
    options,
    order,
    certified: 0,
    clock: 0,
    versions: new PersistentMap(),
    localCommits: new PersistentMap(),
    ended: new PersistentMap(),
    active: new Map(),
    bySession: new Map(),
    started: 0,
    aborts: 0,
    hadConflict: false,
    recent: [],
  };
  certifyDelivered(state, ctx, true);
  return state;
}

/** Certifies new write sets, and sends the waiting ones again if the leader is no longer `previousLeader`. */
function settle(state: CertificationState, previousLeader: NodeId | undefined, ctx: Context): void {
  state.recent = [];
  certifyDelivered(state, ctx);
  const { leader } = state.order;
  if (leader === undefined || leader === previousLeader) return;
  for (const transaction of state.active.values())
    if (transaction.broadcasts > 0) broadcast(state, transaction, ctx);
}

const MAX_ROWS = 12;

function describe({ order, clock, aborts, active, versions }: CertificationState): NodeDescription {
  return {
    ...roleOf(order),
    rows: [
      ["committed", `${clock}, aborted ${aborts}`],
      ...take(active.values(), MAX_ROWS).map(({ number, results, steps, snapshot, broadcasts }) => {
        const progress = broadcasts > 0 ? "waits for certification" : `${results.length} of ${steps.length}`;
        return [`T${number}`, `${progress}, from snapshot ${snapshot}`] as const;
      }),
      ...take(versions, MAX_ROWS).map(([key, list]) => [`key ${key}`, describeVersions(list)] as const),
    ],
  };
}

function describeMessage(
  message: AnyMessage | Broadcast,
  names: NodeNames,
  replicas: readonly NodeId[],
): string {
  if (message.kind === "Request" || message.kind === "Response") return describeClientMessage(message);
  if (message.kind === "Accept" || message.kind === "Chosen") return `slot ${message.slot}`;
  if (message.kind !== "Broadcast") return multiPaxos.display.describeMessage!(message, names, replicas);
  const { writes, snapshot } = message.command.value;
  return `${pluralize(writes.length, "key")}, from snapshot ${snapshot}`;
}
