/** Reads the configured load of clients. The web app needs it at startup, so this module must not import the analyses. */
import type { Node } from "../../cluster/index.ts";
import type { ClientLoadPlan } from "../../metrics/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";

export function loadOf({ isReplica, spec }: Node): ClientOptions["load"] {
  return isReplica ? undefined : (spec.options as ClientOptions | undefined)?.load;
}

/** Returns the configured load of a node. */
export function loadPlanOf(node: Node): ClientLoadPlan {
  const { fromUs = 0, untilUs, rate, mix } = loadOf(node) ?? {};
  // An update, or a step of a workload with its own sequence, may consist of several requests.
  return { fromUs, untilUs, rate: mix === undefined || (mix["update"] ?? 0) > 0 ? undefined : rate };
}
