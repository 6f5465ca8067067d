export {
  callsInFlight,
  type Call,
  type Caller,
  type CallResult,
  type Edge,
  type EdgeOptions,
  type RequestContext,
  type RpcClient,
  type Selector,
  type Target,
} from "./call.ts";
export * from "./background.ts";
export * from "./client.ts";
export * from "./downstream.ts";
export * from "./deferred.ts";
export * from "./lookups.ts";
export * from "./resolver.ts";
export { onResponse } from "./responses.ts";
export { handleDuplicate, respondAndStore, type LastRequests } from "./retransmissions.ts";
export * from "./server.ts";
export * from "./timeouts.ts";
export { selectUser, shareClient, statefulLayers, userOf, userPolicies } from "./users.ts";
export {
  callerBurst,
  cooldownsOf,
  countdownsOf,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  queueModelOf,
  reactionsOf,
  spentReserveOf,
  outstandingOf,
} from "./cooldowns.ts";
export {
  createWindow,
  deriveKey,
  findOriginal,
  idempotencyKeyOf,
  addIdempotencyKey,
  type DeduplicationWindow,
} from "./deduplication.ts";
export {
  recordArrival,
  recordMessageArrival,
  saturationOf,
  describeLayers,
  describeOpenBreakers,
} from "./policy/layers.ts";
export * from "./latency-breakdown.ts";
export {
  DISCOVERY_MESSAGES,
  onDiscoveryUpdate,
  RESUBSCRIBE_INTERVAL_US,
  subscribe,
  suppressesOn,
  type DiscoveryUpdate,
  type Subscribe,
} from "./target.ts";
export {
  basePolicy,
  callPolicy,
  DEFAULT_POLICY,
  DEFAULT_POLICY_CONFIG,
  policyErrors,
  policyOverride,
  toCallPolicy,
} from "./policy/schema.ts";
export { policyFields } from "./policy/fields.ts";
export { untriggeredDeadline, untriggeredLayers } from "./policy/untriggered-layers.ts";
export { hasTimeout, type CallPolicy } from "./policy/call-policy.ts";
export {
  borrowedRequests,
  createRateLimitState,
  rateLimitAllows,
  retryAfterUs,
  type RateLimitState,
} from "./policy/limit.ts";
export { rateLimitSchema, type RateLimit } from "./policy/limit-fields.ts";
export { callRandom } from "./policy/plan-retry.ts";
export { FAILURES, failureOf, matchesFailure, retryBackoffUs, type Failure } from "./policy/retry.ts";
export { PRESETS as policyPresets } from "./policy/presets.ts";
export { findPreset, override, type Versioned } from "./preset.ts";
export { destinationsOf, routesSchema, splitDestination, type Route } from "./routes.ts";
