/**
 * The parsing and validation that only services and the `DEFERRED_SETTINGS` need. `loadPrograms` imports it on demand,
 * with the programs of services.
 */
import { expandCompanions } from "./compile/companions.ts";
import { linkSections } from "./compile/link.ts";
import { expandReplicaSets } from "./compile/replica-sets.ts";
import { expandRules } from "./compile/rules.ts";
import { expandShardedNames, expandShards } from "./compile/shards.ts";
import type { Diagnostic } from "./parse/diagnostic.ts";
import type { Sections } from "./parse/parsed-sections.ts";

export { workloads } from "../workloads/index.ts";
export { billingOf } from "./compile/billing.ts";
export { planFailures } from "./compile/failures.ts";
export { planNemesis } from "./compile/nemesis.ts";
export { pricesSchema } from "./schema/prices-schema.ts";
export { statedSizesOf } from "./compile/message-sizes.ts";
export { modelCheckSchemaFor } from "./schema/model-check-schema.ts";
export { studySchema } from "./schema/study-schema.ts";
export { assumedSettingsOf } from "./warnings/assumptions.ts";
export { linkControllers } from "./compile/rules.ts";
export { discoveryEdgesOf, registryUsersOf } from "./topology/discovery.ts";
export { EndpointFeatures } from "./topology/endpoint-features.ts";
export { findHistoryMismatches } from "./topology/history-mismatch.ts";
export { checkCalls } from "./validate/calls.ts";
export { checkDiscovery } from "./validate/discovery.ts";
export { checkNewRoutes, checkRoutes } from "./validate/routes.ts";
export { checkAction, checkFlags, checkReshard } from "./validate/service-faults.ts";

/** Adds the implicit systems: shards, companions, and the controllers of replica sets and rules. Then links all calls. */
export function expandAndLink(
  sections: Sections,
  data: unknown,
): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const sharded = expandShards(sections);
  const joined = expandCompanions(sharded.values);
  const managed = expandReplicaSets(joined.values);
  const ruled = expandRules(expandShardedNames(managed.values));
  const linked = linkSections(ruled.values, data);
  return {
    values: linked.values,
    problems: [sharded, joined, managed, ruled, linked].flatMap(({ problems }) => problems),
  };
}
