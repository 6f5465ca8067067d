/** Code shared by queues and streams: the calls that deliver messages to consumers. */
import {
  beginCall,
  callPolicy,
  callRandom,
  cancelCall,
  cooldownsOf,
  countdownsOf,
  deferredContext,
  hasTimeout,
  reactionsOf,
  spentReserveOf,
  type Call,
  type Caller,
  type CallPolicy,
  type DeferredRequest,
  type EdgeOptions,
  type RpcClient,
} from "../rpc/index.ts";
import {
  HEARTBEAT,
  splitTarget,
  type ClientReply,
  type Context,
  type Linked,
  type NodeId,
  type OptionProblem,
  type SystemCall,
} from "../runtime/index.ts";

/** The system that receives the messages of a queue or a consumer group. */
export interface ConsumerOptions {
  /** The system's key under `services`. */
  readonly consumer: string;
  /** The endpoint to call. Defaults to the endpoint that the publisher named. */
  readonly endpoint: string | undefined;
  readonly policy: CallPolicy | undefined;
}

/** Resolves the value of a `consumer` key, such as `stock.reserve`, to a system and an endpoint. */
export function resolveConsumer(
  target: string,
  policy: CallPolicy | undefined,
  linked: Linked | undefined,
): ConsumerOptions {
  const written = splitTarget(target);
  return { consumer: written.system, endpoint: (linked?.targets[target] ?? written).endpoint, policy };
}

/** Describes the calls to a consumer. `at` is the path of the options that contain `consumer` and `policy`. */
export function consumerCall(
  { consumer, endpoint, policy }: ConsumerOptions,
  at: readonly string[],
): SystemCall {
  return {
    at: [...at, "consumer"],
    system: consumer,
    endpoint,
    only: "writes",
    policy,
    policyAt: [...at, "policy"],
  };
}

/**
 * Returns whether a policy can abandon attempts. A consumer can then have more requests than the broker has deliveries
 * in flight.
 */
export function abandonsRequests(policy: CallPolicy | undefined): boolean {
  return policy !== undefined && (hasTimeout(policy) || policy.hedging !== undefined);
}

/**
 * Reports policy settings that would break at-most-once delivery. `setting` is the option that requests that guarantee.
 */
export function atMostOnceProblems(
  policy: CallPolicy | undefined,
  at: readonly string[],
  setting: string,
): OptionProblem[] {
  return (["retry", "hedging"] as const)
    .filter((layer) => (policy?.[layer]?.maxAttempts ?? 1) > 1)
    .map((layer) => ({
      option: [...at, "policy"],
      problem: `\`${layer}\` cannot be combined with \`${setting}\`, because it can deliver a message twice`,
      found: layer,
      accepted: ["a policy with one attempt"],
    }));
}

/**
 * The default delivery policy: one attempt without a timeout. The broker itself decides when to redeliver a message.
 */
const SINGLE_ATTEMPT = callPolicy.parse({});

/**
 * Returns the edges of a broker's RPC client: one edge per consumer system, in order, followed by an edge for
 * heartbeats.
 */
export function consumerEdges(consumers: readonly ConsumerOptions[], ctx: Context): EdgeOptions[] {
  const common = {
    target: "random",
    ordinal: ctx.index,
    returnsRedirects: true,
    awaitsCanceled: true,
  } as const;
  return [
    ...consumers.map(({ consumer: to, policy = SINGLE_ATTEMPT }) => ({ ...common, to, policy })),
    { ...common, to: undefined, policy: SINGLE_ATTEMPT, isProbe: true },
  ];
}

/** Returns a test for whether a node of a consumer system may get messages. In a replica set, only the members may. */
export function listingOf(consumer: string, ctx: Context): (node: NodeId) => boolean {
  const members = ctx.membersOf(consumer);
  const listed = members && new Set(members.nodes);
  return (node) => listed?.has(node) ?? true;
}

/** How long a broker or a write-behind cache waits after its policy has refused to send a message, in microseconds. */
export const REFUSAL_PAUSE_US = 10_000;

interface DeliveryOptions {
  /** The broker's handle for the delivery. */
  readonly handle: number;
  /** A positive ID that increases with each delivery. The broker also uses it to match late responses. */
  readonly id: number;
  /** The consumer node that the message is assigned to. All attempts go to this node. */
  readonly node: NodeId;
  readonly endpoint: string | undefined;
  readonly isRedelivery: boolean;
  /** See `ClientRequest.process`. */
  readonly process?: number;
}

/**
 * Starts the call that delivers a message. If the policy rejects the call immediately, it ends before this function
 * returns.
 */
export function beginDelivery(
  caller: Caller,
  edge: number,
  message: DeferredRequest,
  { handle, id, node, endpoint, isRedelivery, process }: DeliveryOptions,
): Call {
  return beginCall(caller, edge, endpoint === undefined ? message : { ...message, endpoint }, {
    handle,
    id,
    isReadOnly: false,
    nodeDraw: 0,
    jitter: callRandom(0, caller.ctx.index, id, 0),
    context: deferredContext(message, isRedelivery, process),
    pinned: node,
  });
}

/**
 * Sends a heartbeat and cancels the call immediately, because a consumer that is down would leave the call open
 * forever. The broker still accepts the response at any later time, and identifies it with `heartbeatKeyOf`.
 */
export function beginHeartbeat(caller: Caller, node: NodeId, key: number): void {
  const { slot } = beginCall(caller, caller.rpc.edges.length - 1, HEARTBEAT, {
    handle: key,
    id: -1 - key,
    isReadOnly: true,
    nodeDraw: 0,
    jitter: 0,
    context: undefined,
    pinned: node,
  });
  cancelCall(caller, slot, key);
}

/** Returns the key of the heartbeat that a response answers, or undefined if the response is for a delivery. */
export function heartbeatKeyOf({ id }: ClientReply): number | undefined {
  return id < 0 ? -1 - id : undefined;
}

interface Broker {
  readonly rpc: RpcClient;
}

/** The members of `Program.recovery` that describe the policies of a broker's edges. */
export const policyRecovery = {
  cooldowns: ({ rpc }: Broker, nowUs: number) => rpc.edges.flatMap((edge) => cooldownsOf(edge, nowUs)),
  reactions: ({ rpc }: Broker) => rpc.edges.flatMap(reactionsOf),
  countdowns: ({ rpc }: Broker) => rpc.edges.flatMap(countdownsOf),
  spentReserve: ({ rpc }: Broker) => rpc.edges.map(spentReserveOf).find((name) => name !== undefined),
};
