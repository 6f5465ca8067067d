/** Finds services that reject requests because their replicas have no serving lease. */
import { formatPercent } from "../../../../base/index.ts";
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
  // A version or a `reconfigure` fault can add a lease that the first replica does not declare.
  const renewal = possibleCalls(service.nodes[0]!).find(({ at }) => at?.[0] === "lease");
  const source = renewal === undefined ? "" : ` from ${renewal.system}`;
  return `${service.name} ${isOngoing ? "rejects" : "rejected"} ${formatPercent(shareOf(service), 0)} of its requests for lack of a lease${source}`;
}
