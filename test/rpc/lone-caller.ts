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

/** A caller of nodes 0, 1 and 2, whose surroundings are the test's: answers and timers happen when it says so. */
export class LoneCaller {
  /** Requests since they were last looked at. */
  #sent: (ClientRequest & { readonly to: NodeId })[] = [];
  /** Delays of armed timers, µs, by name and key: `timeout 0`. */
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

  /** Begins a read or a write of `x`, at node 0 unless a target says otherwise; gives its session. */
  begin(f: "read" | "write"): number {
    const manner = { isReadOnly: f === "read", isDrawn: true, node: 0, jitter: 0.5 };
    return beginCall(this.caller, { f, key: "x", value: 7 }, manner, this.#route);
  }

  /** Receivers of the requests that were sent since the last look. */
  asked(): NodeId[] {
    return this.requests().map(({ to }) => to);
  }

  requests(): (ClientRequest & { readonly to: NodeId })[] {
    return this.#sent.splice(0);
  }

  hear(from: NodeId, response: ClientResponse): CallResult | undefined {
    return onResponse(this.caller, from, response, this.#route);
  }

  /** The timer of the call in the caller's first session fires when it is due. */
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
