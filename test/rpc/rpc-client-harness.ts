import {
  beginCall,
  createRpcClient,
  onCallTimer,
  onDisconnect,
  onResponse,
  type RpcClientOptions,
  type CallResult,
  type Route,
} from "../../src/rpc/index.ts";
import type { ClientRequest, ClientResponse, Context, NodeId } from "../../src/runtime/index.ts";

/**
 * A test harness for an RPC client that calls nodes 0, 1 and 2. The test controls when responses arrive and timers
 * fire.
 */
export class RpcClientHarness {
  /** Requests sent since the last call to `requests`. */
  #sent: (ClientRequest & { readonly to: NodeId })[] = [];
  /** Delays of pending timers in microseconds, by name and key, such as `timeout 0`. */
  readonly timers = new Map<string, number>();
  localUs = 0;
  readonly caller;
  readonly #route: Route;

  constructor(options: Partial<RpcClientOptions> = {}) {
    const ctx = {
      send: (to: NodeId, request: ClientRequest) => void this.#sent.push({ ...request, to }),
      setTimer: (name: string, delayUs: number, key: number) =>
        void this.timers.set(`${name} ${key}`, delayUs),
      cancelTimer: (name: string, key: number) => this.timers.delete(`${name} ${key}`),
      monotonicTime: () => this.localUs,
    } as unknown as Context;
    this.#route = { ctx, replicas: [0, 1, 2], callers: 10 };
    this.caller = createRpcClient(
      {
        index: 4,
        ordinal: 4,
        target: "leader-hint",
        timeoutUs: 100,
        deadlineUs: 1000,
        backoffUs: 20,
        retry: true,
        ...options,
      },
      this.#route.replicas,
    );
  }

  /** Starts a read or write of `x` and returns its session. The request goes to node 0 unless `target` is set. */
  begin(f: "read" | "write"): number {
    const manner = { isReadOnly: f === "read", isDrawn: true, node: 0, jitter: 0.5 };
    return beginCall(this.caller, { f, key: "x", value: 7 }, manner, this.#route);
  }

  /** Returns the receivers of the requests sent since the last call, and clears those requests. */
  receivers(): NodeId[] {
    return this.requests().map(({ to }) => to);
  }

  requests(): (ClientRequest & { readonly to: NodeId })[] {
    return this.#sent.splice(0);
  }

  receive(from: NodeId, response: ClientResponse): CallResult | undefined {
    return onResponse(this.caller, from, response, this.#route);
  }

  /** Advances the clock to a pending timer and fires it. The default key selects the client's first session. */
  fire(name: "timeout" | "backoff", key = 0): CallResult | undefined {
    const timer = `${name} ${key}`;
    this.localUs += this.timers.get(timer)!;
    this.timers.delete(timer);
    return onCallTimer(this.caller, name, key, this.#route);
  }

  disconnect(node: NodeId): readonly CallResult[] {
    return onDisconnect(this.caller, node, this.#route);
  }
}
