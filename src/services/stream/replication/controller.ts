import { formatList } from "../../../base/index.ts";
import {
  createProgramEntry,
  queueUntilSynced,
  takeSynced,
  type Context,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Program,
  type SyncedSteps,
} from "../../../runtime/index.ts";
import { chooseLeader, elect, withIsr, withoutBroker } from "./election.ts";
import {
  describeMessage,
  REPLICATION_MESSAGES,
  type AlterPartition,
  type Heartbeat,
  type MetadataUpdate,
  type ReplicationMessage,
} from "./messages.ts";
import {
  initialMetadata,
  mayJoin,
  NO_LEADER,
  preferredLeader,
  type Metadata,
  type PartitionState,
  type Registration,
  type TopicConfig,
} from "./metadata.ts";
import {
  BROKER_HEARTBEAT_US,
  brokersOf,
  FETCH_WAIT_US,
  fetchWaitUs,
  heartbeatIntervalUs,
  topicOptions,
  type TopicOptions,
} from "./options.ts";

interface ControllerState extends SyncedSteps<Metadata> {
  /** Includes the latest `TopicConfig`. */
  options: TopicOptions;
  readonly brokers: readonly NodeId[];
  /** The latest metadata, and the latest that is durable. Other nodes learn only the latter. */
  metadata: Metadata;
  published: Metadata;
}

const METADATA_CELL = "metadata";

/**
 * The controller of a replicated stream. It alone changes the leader and the in-sync replica set (ISR) of a partition,
 * and it fences the brokers whose heartbeats stop (KIP-631).
 */
const controller: Program<ControllerState, ReplicationMessage, TopicOptions> = {
  name: "stream-controller",
  messages: REPLICATION_MESSAGES,
  timers: ["broker-session"],
  init: (options, ctx) => start(options, undefined, ctx),
  onRestart: ({ cells }, ctx, options) => start(options, cells[METADATA_CELL] as Metadata | undefined, ctx),
  onMessage(state, from, message, ctx) {
    if (message.kind === "BrokerHeartbeat") onHeartbeat(state, from, message, ctx);
    else if (message.kind === "AlterPartition") onAlterPartition(state, message, ctx);
  },
  onTimer(state, _name, ctx, broker) {
    ctx.annotate("fence", `fences ${ctx.nameOf(state.brokers[broker]!)}: its session has expired`, broker);
    register(state, broker, { ...state.metadata.brokers[broker]!, isFenced: true }, ctx);
  },
  disk: {
    onDisk(state, _token, ctx) {
      state.published = takeSynced(state, ctx, () => 0).at(-1)!;
      for (const node of [...state.brokers, ...ctx.resolve(state.options.stream)]) publish(state, node, ctx);
    },
  },
  timing: { readsWallClock: () => false },
  admin: { commands: ["elect-preferred", "elect-unclean"], onCommand },
  config: {
    untriggeredOptions: ({ options, metadata }) => {
      const noChange = metadata.version === 0 && "all replicas stayed in sync";
      return {
        "replication.minInSyncReplicas": noChange,
        "replication.uncleanLeaderElection": noChange,
        "replication.eligibleLeaderReplicas": noChange,
        // A short limit has an effect even if it never expires, because it makes fetches or heartbeats more frequent.
        "replication.replicaLagTime": fetchWaitUs(options) === FETCH_WAIT_US && noChange,
        "replication.brokerSessionTimeout": heartbeatIntervalUs(options) === BROKER_HEARTBEAT_US && noChange,
      };
    },
  },
  metrics: {
    measures: {
      "offline-partitions": { kind: "gauge", description: "partitions without a leader" },
      "under-replicated": { kind: "gauge", description: "partitions with a replica that is not in sync" },
      "in-sync": { kind: "gauge", description: "the size of the smallest ISR, or 0 without a leader" },
    },
    measure: ({ metadata }) => measure(metadata),
    isSteady: () => true,
    saveAccounting: ({ published }) => published,
    measureDown: (published) => measure(published as Metadata),
  },
  display: {
    kind: "controller",
    describe,
    describeMessage,
    notes: ["fence", "isr", "election", "unclean-election", "offline"],
    keyEvents: ["fence", "isr", "election", "unclean-election", "offline"],
    assumptions: [
      "The controller is one node instead of a Raft quorum. It registers a restarted broker without waiting for the old session to expire.",
      "Leadership returns to the preferred replica only on the command `elect-preferred`.",
    ],
  },
};

export const entry = createProgramEntry({
  program: controller,
  options: topicOptions,
  metrics: [
    {
      name: "offline-partitions max",
      kind: "max",
      measure: "offline-partitions",
      isObserved: true,
      description:
        "The greatest number of partitions of a replicated stream that had no leader, according to its controller.",
    },
    {
      name: "under-replicated-partitions max",
      kind: "max",
      measure: "under-replicated",
      isObserved: true,
      description:
        "The greatest number of partitions of a replicated stream that had a replica outside their in-sync replica set, according to its controller.",
    },
  ],
  isImplicit: true,
});

function start(options: TopicOptions, stored: Metadata | undefined, ctx: Context): ControllerState {
  const metadata = stored ?? initialMetadata(options, options.partitions);
  metadata.brokers.forEach(({ isFenced }, broker) => {
    if (!isFenced) ctx.setTimer("broker-session", options.brokerSessionTimeout, broker);
  });
  const brokers = ctx.resolve(brokersOf(options.stream)).slice();
  return {
    options: { ...options, ...metadata.config },
    brokers,
    metadata,
    published: metadata,
    unsynced: [],
    syncing: [],
  };
}

function onHeartbeat(
  state: ControllerState,
  from: NodeId,
  { version, sender, config }: Heartbeat,
  ctx: Context,
): void {
  if (version < state.published.version) publish(state, from, ctx);
  if (config !== undefined && config.changedUs > state.metadata.config.changedUs) {
    configure(state, config, ctx);
    ctx.confirmSettings(from, { replication: config });
  }
  if (sender === undefined) return;
  const { broker, incarnation } = sender;
  const known = state.metadata.brokers[broker]!;
  if (incarnation < known.incarnation) return;
  ctx.setTimer("broker-session", state.options.brokerSessionTimeout, broker);
  if (known.isFenced || incarnation > known.incarnation)
    register(state, broker, { incarnation, isFenced: false }, ctx);
}

/** Records that a broker is fenced, is back or has restarted, and elects the leaders that this requires or allows. */
function register(state: ControllerState, broker: number, registration: Registration, ctx: Context): void {
  const { options, metadata } = state;
  const hasRestarted = registration.incarnation > metadata.brokers[broker]!.incarnation;
  const brokers = metadata.brokers.with(broker, registration);
  const partitions = metadata.partitions.map((own) =>
    registration.isFenced || hasRestarted ? withoutBroker(own, broker, hasRestarted, options) : own,
  );
  commit(state, withLeaders(partitions, brokers, options), ctx, { brokers });
}

/** Changes the settings of the topic, and elects the leaders that they allow. */
function configure(state: ControllerState, config: TopicConfig, ctx: Context): void {
  const options = (state.options = { ...state.options, ...config });
  // A partition that now has enough in-sync replicas commits again, so the others stop being eligible.
  const partitions = state.metadata.partitions.map((own) =>
    own.elr.length > 0 && own.isr.length >= config.minInSyncReplicas ? withIsr(own, own.isr, options) : own,
  );
  commit(state, withLeaders(partitions, state.metadata.brokers, options), ctx, { config });
}

/** Elects a leader for each partition that has none, where possible. */
function withLeaders(
  partitions: readonly PartitionState[],
  brokers: readonly Registration[],
  options: TopicOptions,
): PartitionState[] {
  return partitions.map((own, partition) => {
    if (own.leader !== NO_LEADER) return own;
    const leader = chooseLeader(own, partition, brokers, options.uncleanLeaderElection);
    return leader === undefined ? own : elect(own, leader, options);
  });
}

function onAlterPartition(state: ControllerState, { changes }: AlterPartition, ctx: Context): void {
  const { options, metadata } = state;
  const current = changes.filter(
    (one) => one.partitionEpoch === metadata.partitions[one.partition]!.partitionEpoch,
  );
  if (current.length === 0) return;
  const partitions = metadata.partitions.slice();
  for (const { partition, isr, incarnation } of current) {
    const before = partitions[partition]!;
    const isValid = isr.every(
      (broker) => before.isr.includes(broker) || mayJoin(metadata, broker, incarnation!),
    );
    // A rejection also increases the partition epoch, so that no duplicate of the request can succeed later.
    partitions[partition] = withIsr(before, isValid ? isr : before.isr, options);
  }
  commit(state, partitions, ctx);
}

/** Runs the two kinds of election that `kafka-leader-election.sh` offers. */
function onCommand(
  state: ControllerState,
  command: string,
  _target: unknown,
  ctx: Context,
): string | undefined {
  const { options, metadata } = state;
  const isPreferred = command === "elect-preferred";
  const leaders = metadata.partitions.map((own, partition) => {
    if (!isPreferred)
      return own.leader === NO_LEADER ? chooseLeader(own, partition, metadata.brokers, true) : undefined;
    const preferred = preferredLeader(partition, options.factor);
    return own.leader !== NO_LEADER && own.leader !== preferred && own.isr.includes(preferred)
      ? preferred
      : undefined;
  });
  if (leaders.every((leader) => leader === undefined))
    return isPreferred
      ? "no preferred replica is an in-sync follower"
      : "no partition without a leader has an unfenced replica";
  const partitions = metadata.partitions.map((own, partition) => {
    const leader = leaders[partition];
    return leader === undefined ? own : elect(own, leader, options);
  });
  commit(state, partitions, ctx);
  return undefined;
}

function commit(
  state: ControllerState,
  partitions: readonly PartitionState[],
  ctx: Context,
  others: Partial<Pick<Metadata, "brokers" | "config">> = {},
): void {
  const before = state.metadata;
  state.metadata = { ...before, ...others, version: before.version + 1, partitions };
  partitions.forEach((after, partition) =>
    annotate(state, partition, before.partitions[partition]!, after, ctx),
  );
  ctx.disk.write(METADATA_CELL, state.metadata);
  queueUntilSynced(state, state.metadata, ctx, () => 0);
}

function annotate(
  { brokers }: ControllerState,
  partition: number,
  before: PartitionState,
  { leader, leaderEpoch, partitionEpoch, isr }: PartitionState,
  ctx: Context,
): void {
  if (partitionEpoch === before.partitionEpoch) return;
  const nameOf = (broker: number): string => ctx.nameOf(brokers[broker]!);
  const note = (kind: string, text: string, value: number): void =>
    ctx.annotate(kind, `partition ${partition}: ${text}`, value);
  if (isr.join() !== before.isr.join())
    note("isr", `in sync: ${isr.length === 0 ? "none" : formatList(isr.map(nameOf))}`, isr.length);
  if (leaderEpoch === before.leaderEpoch) return;
  if (leader === NO_LEADER) note("offline", "no replica can lead", leaderEpoch);
  else if (before.isr.includes(leader)) note("election", `${nameOf(leader)} leads`, leaderEpoch);
  else if (before.elr.includes(leader))
    note("election", `${nameOf(leader)} is eligible and leads`, leaderEpoch);
  else note("unclean-election", `${nameOf(leader)} leads although it is not in sync`, leaderEpoch);
}

function publish({ published }: ControllerState, node: NodeId, ctx: Context): void {
  ctx.send<MetadataUpdate>(node, { kind: "Metadata", metadata: published });
}

function measure({ partitions, brokers }: Metadata): number[] {
  const sizes = partitions.map(({ leader, isr }) => (leader === NO_LEADER ? 0 : isr.length));
  return [
    sizes.filter((size) => size === 0).length,
    sizes.filter((size) => size < brokers.length).length,
    Math.min(...sizes),
  ];
}

const MAX_LISTED_PARTITIONS = 16;

function describe({ metadata, brokers }: ControllerState, names: NodeNames): NodeDescription {
  const list = (indexes: readonly number[]): string =>
    indexes.map((broker) => names(brokers[broker]!)).join(", ") || "none";
  const fenced = metadata.brokers.flatMap(({ isFenced }, broker) => (isFenced ? broker : []));
  const rows = metadata.partitions
    .slice(0, MAX_LISTED_PARTITIONS)
    .map(({ leader, leaderEpoch, isr, elr }, partition): [string, string] => [
      `partition ${partition}`,
      `leader: ${list(leader === NO_LEADER ? [] : [leader])} in epoch ${leaderEpoch}; in sync: ${list(isr)}` +
        (elr.length === 0 ? "" : `; eligible: ${list(elr)}`),
    ]);
  return { rows: [["fenced", list(fenced)], ...rows] };
}
