import * as z from "zod";
import { groupDigits } from "../../../base/index.ts";
import {
  positiveDuration,
  wholeNumber,
  type Companion,
  type Ineffective,
  type OptionProblem,
  type SystemCall,
} from "../../../runtime/index.ts";
import { STREAM_PROGRAMS } from "../../registry.ts";

/** Each replica of each partition has its own fetch timer, so an idle stream has a cost for each partition. */
const MAX_REPLICATED_PARTITIONS = 1_000;

export const replicationOptions = z.strictObject({
  factor: wholeNumber(1, 15)
    .prefault(3)
    .describe("Number of brokers. Each has a replica of every partition, and the leaders are spread evenly."),
  acks: z
    .union([z.literal("all"), z.literal(1)], "`all` or 1 is expected here")
    .default("all")
    .describe(
      "When a message is acknowledged: once `all` in-sync replicas have it, or once the leader has it (`1`).",
    ),
  minInSyncReplicas: wholeNumber(1, 15)
    .prefault(1)
    .describe("With `acks: all`, a partition with fewer in-sync replicas rejects writes."),
  uncleanLeaderElection: z
    .boolean()
    .default(false)
    .describe(
      "Whether a replica that is not in sync may become the leader if no other can. The messages that it lacks are lost.",
    ),
  eligibleLeaderReplicas: z
    .boolean()
    .default(false)
    .describe(
      "Whether a partition commits nothing while it has fewer than `minInSyncReplicas`, so that the replicas that dropped out then can still lead it, and a replica that has crashed need not (KIP-966).",
    ),
  replicaLagTime: positiveDuration
    .prefault("30s")
    .describe(
      "Time for which a follower may lag before its leader asks the controller to remove it from the in-sync replica set.",
    ),
  brokerSessionTimeout: positiveDuration
    .prefault("9s")
    .describe(
      "Time without a heartbeat after which the controller fences a broker, which then leaves the in-sync replica sets and loses its leaderships.",
    ),
});

export type ReplicationOptions = z.output<typeof replicationOptions>;

export function replicationProblems(
  { factor, minInSyncReplicas }: ReplicationOptions,
  partitions: number,
): OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (minInSyncReplicas > factor)
    problems.push({
      option: ["replication", "minInSyncReplicas"],
      problem: `\`minInSyncReplicas\` must not exceed \`factor\`: a partition cannot have ${minInSyncReplicas} of ${factor} replicas in sync`,
      found: String(minInSyncReplicas),
      accepted: [`1 to ${factor}`],
    });
  if (partitions > MAX_REPLICATED_PARTITIONS)
    problems.push({
      option: "partitions",
      problem: `a stream with \`replication\` can have at most ${groupDigits(MAX_REPLICATED_PARTITIONS)} partitions`,
      found: String(partitions),
      accepted: [`1 to ${MAX_REPLICATED_PARTITIONS}`],
    });
  return problems;
}

/** Why the other keys of `replication` cannot change during a run. */
const FIXED_REASONS = {
  factor: "the model has no partition reassignment",
  eligibleLeaderReplicas: "it is a feature level of the cluster, and the model has no upgrades",
  replicaLagTime:
    "it is a static setting of the brokers, and the model cannot restart them with new settings",
  brokerSessionTimeout:
    "it is a static setting of the controller, and the model cannot restart it with new settings",
} as const;

/** Returns the problems with a change of a stream's `replication` during a run. */
export function replicationChangeProblems(
  initial: ReplicationOptions | undefined,
  changed: ReplicationOptions | undefined,
): OptionProblem[] {
  if (changed === undefined) return [];
  if (initial === undefined) {
    const problem =
      "`replication` cannot be changed during a run: the stream has no brokers unless it starts with this option";
    return [{ option: "replication", problem, found: "replication", accepted: [] }];
  }
  return (Object.keys(FIXED_REASONS) as (keyof typeof FIXED_REASONS)[])
    .filter((key) => changed[key] !== initial[key])
    .map((key) => ({
      option: ["replication"],
      key,
      problem: `\`${key}\` cannot be changed during a run: ${FIXED_REASONS[key]}`,
      found: key,
      accepted: ["acks", "minInSyncReplicas", "uncleanLeaderElection"],
    }));
}

export function ineffectiveReplication(
  { factor, acks, eligibleLeaderReplicas }: ReplicationOptions,
  noWrites: string | false,
): Ineffective {
  const isAlone = factor === 1 && "each partition has only one replica";
  return {
    "replication.acks": isAlone || noWrites,
    "replication.uncleanLeaderElection": isAlone,
    "replication.minInSyncReplicas":
      isAlone ||
      (acks === 1 && !eligibleLeaderReplicas && "it requires `acks: all` or `eligibleLeaderReplicas`"),
  };
}

/** The options of a stream's brokers and of its controller. */
export interface TopicOptions extends ReplicationOptions {
  /** The name of the stream's system. */
  readonly stream: string;
  readonly partitions: number;
  readonly durable: boolean;
}

/** A scenario cannot write these options. The stream derives them from its own. */
export const topicOptions = z.custom<TopicOptions>();

export const brokersOf = (stream: string): string => `${stream}-broker`;
export const controllerOf = (stream: string): string => `${stream}-controller`;

export function topicSystems(options: TopicOptions): Companion[] {
  const { stream, factor } = options;
  const [broker, controller] = STREAM_PROGRAMS;
  return [
    { name: brokersOf(stream), program: broker, nodes: factor, options, hasDisk: true },
    { name: controllerOf(stream), program: controller, nodes: 1, options, hasDisk: false },
  ];
}

export function brokerCall(stream: string): SystemCall {
  return {
    at: ["replication"],
    system: brokersOf(stream),
    only: "writes",
    isAwaited: true,
    accepts: () => true,
  };
}

/** Writes do not depend on the controller as long as no broker fails. */
export function controllerCall(stream: string): SystemCall {
  return { ...brokerCall(stream), system: controllerOf(stream), isConditional: true };
}

/** Kafka's `broker.heartbeat.interval.ms` and `replica.fetch.wait.max.ms`, in microseconds. */
export const BROKER_HEARTBEAT_US = 2_000_000;
export const FETCH_WAIT_US = 500_000;

/** Returns Kafka's heartbeat interval, shortened if needed to fit four heartbeats in a session. */
export function heartbeatIntervalUs({ brokerSessionTimeout }: ReplicationOptions): number {
  return Math.min(BROKER_HEARTBEAT_US, Math.ceil(brokerSessionTimeout / 4));
}

/** Returns the time after which a fetch is repeated, shortened if needed so that an idle follower stays in sync. */
export function fetchWaitUs({ replicaLagTime }: ReplicationOptions): number {
  return Math.min(FETCH_WAIT_US, Math.ceil(replicaLagTime / 4));
}
