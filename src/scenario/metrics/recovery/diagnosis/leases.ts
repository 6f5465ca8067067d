/** Finds services that reject requests because their replicas have no serving lease. */
import { formatPercent } from "../../../../base/index.ts";
import type { Node } from "../../../../runtime/index.ts";
import { MARGIN } from "./demand.ts";
import { possibleCalls, ratio, type Component, type LoadWindow } from "./load-window.ts";

/** Returns a clause about the first such service, or undefined if there is none. */
export function describeUnleased(
  components: readonly Component[],
  window: LoadWindow,
  isOngoing: boolean,
): string | undefined {
  const shareOf = ({ nodes }: Component): number =>
    ratio(window.rate(nodes, "lease-rejections"), window.rate(nodes, "arrived"));
  const service = components.find((one) => shareOf(one) >= MARGIN);
  if (service === undefined) return undefined;
  const grantor = grantorOf(service.nodes[0]!);
  const source = grantor === undefined ? "" : ` from ${grantor}`;
  return `${service.name} ${isOngoing ? "rejects" : "rejected"} ${formatPercent(shareOf(service), 0)} of its requests for lack of a lease${source}`;
}

/** Returns the system from which some nodes fail to get their lease, if they lack it for most of a window. */
export function missingLease(nodes: readonly Node[], window: LoadWindow): string | undefined {
  return window.mean(nodes, "unleased") > nodes.length / 2 ? grantorOf(nodes[0]!) : undefined;
}

/** Undefined if a `reconfigure` fault has added a lease that the node does not declare. */
export function grantorOf(node: Node): string | undefined {
  return possibleCalls(node).find(({ at }) => at?.[0] === "lease")?.system;
}
