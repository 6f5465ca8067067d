export { isSuccess } from "./attempt.ts";
export { RESENT, type EndedCall, type Manner, type Origin } from "./call.ts";
export * from "./caller.ts";
export {
  callerBurst,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  reactionsOf,
  spentReserveOf,
  outstandingOf,
} from "./cooldowns.ts";
export { createWindow, findOriginal, remember, type DeduplicationWindow } from "./deduplication.ts";
export {
  callFor,
  callsInProgress,
  createDownstream,
  onDownstreamAnswer,
  onDownstreamDisconnect,
  onDownstreamTimer,
  type Answered,
  type Downstream,
} from "./downstream.ts";
export { callsBefore, isSessionOf, MOST_SYSTEMS, placeOf, sessionAt } from "./sessions.ts";
export { recordArrival, saturationOf } from "./saturation.ts";
export { createRequest } from "./request.ts";
export * from "./time-parts.ts";
export type { Target } from "./target.ts";
export * from "./directory.ts";
export { callPolicy, guarded, loadPolicies } from "./policies.ts";
export { hasTimeout, type CallPolicy } from "./policy/call-policy.ts";
export { borrowedRequests, createLimit, passLimit, retryAfterUs, type Limit } from "./policy/limit.ts";
export { rateLimit, type RateLimit } from "./policy/limit-fields.ts";
export { drawFor } from "./policy/draw.ts";
export { retryWaitUs } from "./policy/retry.ts";
export { PRESETS as policyPresets } from "./policy/presets.ts";
export { findPreset, override, type Versioned } from "./preset.ts";
