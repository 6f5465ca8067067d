/** Calls that no request causes, such as the renewal of a lease. They only read, so they change no checked data. */
import { splitTarget, type Linked, type OptionPath, type SystemCall } from "../runtime/index.ts";
import type { Caller } from "./call.ts";
import { callDownstream } from "./downstream.ts";
import type { CallPolicy } from "./policy/call-policy.ts";

/** Stands for the endpoint that makes a background call. It is not a valid name for an endpoint. */
export const BACKGROUND = "(background)";

export interface BackgroundCall {
  /** The target as written, such as `metadata` or `metadata.get`. */
  readonly call: string;
  readonly policy?: CallPolicy | undefined;
}

/** Describes the background call that the option at the path `at` configures, for validation and analysis. */
export function describeBackgroundCall({ call, policy }: BackgroundCall, at: OptionPath): SystemCall {
  const { system, endpoint } = splitTarget(call);
  return {
    at: [...at, "call"],
    system,
    endpoint,
    from: BACKGROUND,
    use: "background",
    only: "reads",
    sends: "reads",
    keySource: "own",
    isConditional: true,
    retriesByDefault: true,
    policy,
    policyAt: [...at, "policy"],
  };
}

/** Starts a read of `target` on an edge. Its key is the name of the calling node, and `handle` identifies its result. */
export function callInBackground(
  caller: Caller,
  edge: number,
  handle: number,
  target: string,
  linked: Linked | undefined,
): void {
  const { ctx } = caller;
  const { endpoint } = linked?.targets[target] ?? splitTarget(target);
  callDownstream(
    caller,
    edge,
    handle,
    { f: "read", key: ctx.nameOf(ctx.self), value: null, endpoint },
    undefined,
  );
}
