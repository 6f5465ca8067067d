import {
  beginCall,
  callPolicy,
  createRpcClient,
  onCallTimer,
  onDisconnect,
  onResponse,
  takeResult,
  type Caller,
  type CallResult,
  type Edge,
  type RequestContext,
  type Target,
} from "../../src/rpc/index.ts";
import type {
  Cancel,
  ClientRequest,
  ClientResponse,
  Context,
  DisconnectReason,
  NodeId,
  Operation,
} from "../../src/runtime/index.ts";

type Sent<M> = M & { readonly to: NodeId };

/**
 * A test harness for an RPC client that calls nodes 0, 1 and 2, with the sessions 4, 14, 24 and so on. The test
 * controls when responses arrive and timers fire.
 */
export class RpcClientHarness {
  /** Requests sent since the last call to `requests`. */
  readonly #sent: Sent<ClientRequest>[] = [];
  readonly cancels: Sent<Cancel>[] = [];
  /** The times at which the pending timers fire, in microseconds, by name and key, such as `timeout 0`. */
  readonly #dueUs = new Map<string, number>();
  localUs = 0;
  readonly #caller: Caller;

  /** @param policy - The value of a scenario's `policy` key. */
  constructor(policy: unknown, target: Target = "leader-hint") {
    const ctx = {
      replicas: [0, 1, 2],
      cancels: () => true,
      send: (to: NodeId, message: ClientRequest | Cancel) => {
        if (message.kind === "Cancel") this.cancels.push({ ...message, to });
        else this.#sent.push({ ...message, to });
      },
      setTimer: (name: string, delayUs: number, key: number) =>
        void this.#dueUs.set(`${name} ${key}`, this.localUs + delayUs),
      cancelTimer: (name: string, key: number) => this.#dueUs.delete(`${name} ${key}`),
      monotonicTime: () => this.localUs,
      suppresses: () => false,
    } as unknown as Context;
    const edge = { to: undefined, policy: callPolicy.parse(policy), target, ordinal: 4 };
    this.#caller = { rpc: createRpcClient([edge], ctx, { first: 4, step: 10 }), ctx };
  }

  get layers(): Edge["layers"] {
    return this.#caller.rpc.edges[0]!.layers;
  }

  /** The remaining delays of the pending timers in microseconds, by name and key, such as `timeout 0`. */
  get timers(): Map<string, number> {
    return new Map(Array.from(this.#dueUs, ([timer, dueUs]) => [timer, dueUs - this.localUs]));
  }

  /** Starts an operation on `x` and returns its session. The request goes to node 0 unless the target is a node. */
  begin(
    f: "read" | "write" | "cas",
    { context, ...more }: Pick<Operation, "endpoint"> & { readonly context?: RequestContext } = {},
  ): number {
    const options = { handle: 0, isReadOnly: f === "read", nodeDraw: 0, jitter: 0.5, context };
    return beginCall(this.#caller, 0, { f, key: "x", value: 7, ...more }, options).session;
  }

  /** Returns the receivers of the requests sent since the last call, and clears those requests. */
  receivers(): NodeId[] {
    return this.requests().map(({ to }) => to);
  }

  requests(): Sent<ClientRequest>[] {
    return this.#sent.splice(0);
  }

  takeResult(): CallResult | undefined {
    return takeResult(this.#caller.rpc);
  }

  receive(from: NodeId, response: ClientResponse): CallResult | undefined {
    onResponse(this.#caller, from, response);
    return this.takeResult();
  }

  /** Advances the clock to a pending timer and fires it. `slot` defaults to the first call's slot. */
  fire(name: "timeout" | "backoff", slot = 0): CallResult | undefined {
    const timer = `${name} ${slot}`;
    const dueUs = this.#dueUs.get(timer);
    if (dueUs === undefined) throw new Error(`the timer "${timer}" is not set`);
    this.localUs = Math.max(this.localUs, dueUs);
    this.#dueUs.delete(timer);
    onCallTimer(this.#caller, name, slot);
    return this.takeResult();
  }

  disconnect(node: NodeId, reason: DisconnectReason = "closed"): CallResult[] {
    onDisconnect(this.#caller, node, reason);
    const results: CallResult[] = [];
    for (let result = this.takeResult(); result !== undefined; result = this.takeResult())
      results.push(result);
    return results;
  }
}
