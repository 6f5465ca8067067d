import type { Context, Message, MessageStyle, NodeId } from "../runtime/index.ts";
import type { RpcClient } from "./rpc-client.ts";

/** A request to be notified of the node to call, both now and whenever it changes. */
export interface Subscribe extends Message {
  readonly kind: "Subscribe";
}

/** An announcement of the node to call. Sent in response to `Subscribe` and on every change. */
export interface DiscoveryUpdate extends Message {
  readonly kind: "Named";
  readonly node: NodeId;
  /** The configuration number. The announcement with the highest number wins. */
  readonly configuration: number;
}

export const DISCOVERY_MESSAGES: Readonly<Record<"Subscribe" | "Named", MessageStyle>> = {
  Subscribe: { family: "other" },
  Named: { family: "other", reply: true },
};

/**
 * The subscription renewal interval, in microseconds. Renewal covers restarts of a discovery node and lost messages.
 */
export const RESUBSCRIBE_INTERVAL_US = 10_000_000;

export function subscribe(directory: readonly NodeId[], ctx: Context): void {
  for (const node of directory) ctx.send<Subscribe>(node, { kind: "Subscribe" });
}

/** Directs new calls to the announced node. Calls in flight switch to it on their next attempt. */
export function onDiscoveryUpdate(caller: RpcClient, { node, configuration }: DiscoveryUpdate): void {
  if (configuration < (caller.configuration ?? 0)) return;
  caller.configuration = configuration;
  caller.hint = node;
}
