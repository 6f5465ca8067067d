import type { Context, Message, MessageLook, NodeId } from "../runtime/index.ts";
import type { Caller } from "./caller.ts";

/** A caller wants to hear which node of a system to ask, now and whenever that changes. */
export interface Subscribe extends Message {
  readonly kind: "Subscribe";
}

/** A directory names the node to ask; the answer to `Subscribe`, and sent again at each change. */
export interface Named extends Message {
  readonly kind: "Named";
  readonly node: NodeId;
  /** Number of the configuration: of two names the one with the higher number counts. */
  readonly configuration: number;
}

export const DIRECTORY_MESSAGES: Readonly<Record<"Subscribe" | "Named", MessageLook>> = {
  Subscribe: { family: "other" },
  Named: { family: "other", reply: true },
};

/** A subscription is renewed at this interval, µs: the directory may have been restarted, or a message lost. */
export const RENEW_US = 10_000_000;

export function subscribe(directory: readonly NodeId[], ctx: Context): void {
  for (const node of directory) ctx.send<Subscribe>(node, { kind: "Subscribe" });
}

/** Calls go to the named node from now on; those that wait for another one's answer go there with their next attempt. */
export function onNamed(caller: Caller, { node, configuration }: Named): void {
  if (configuration < (caller.configuration ?? 0)) return;
  caller.configuration = configuration;
  caller.hint = node;
}
