export { isSuccess, createRequest } from "./attempt.ts";
export { RETRY_CONTEXT, type CallResult, type CallOptions, type RequestContext } from "./call.ts";
export * from "./rpc-client.ts";
export {
  callerBurst,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  reactionsOf,
  spentReserveOf,
  outstandingOf,
} from "./cooldowns.ts";
export { createWindow, findOriginal, addIdempotencyKey, type DeduplicationWindow } from "./deduplication.ts";
export {
  callDownstream,
  callsInProgress,
  createDownstream,
  onDownstreamResponse,
  onDownstreamDisconnect,
  onDownstreamTimer,
  type DownstreamResult,
  type Downstream,
  initialCallId,
  isSessionOf,
  MAX_DOWNSTREAM_SYSTEMS,
  sessionSlot,
  sessionAt,
} from "./downstream.ts";
export { recordArrival, saturationOf, describeLayers } from "./policy/layers.ts";
export * from "./latency-breakdown.ts";
export * from "./target.ts";
export { changePolicy } from "./policy/guarded-caller.ts";
export { callPolicy } from "./policy/schema.ts";
export { untriggeredLayers } from "./policy/untriggered-layers.ts";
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
export { retryBackoffUs } from "./policy/retry.ts";
export { PRESETS as policyPresets } from "./policy/presets.ts";
export { findPreset, override, type Versioned } from "./preset.ts";
