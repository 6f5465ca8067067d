export { POLICY_NAMES, type PolicyName } from "./cache/policies.ts";
export { readTrace, type KeyTrace } from "./cache/read-trace.ts";
export { countHits } from "./cache/replay.ts";
export { createReplacement, forgetKey, requestKey } from "./cache/replacement.ts";
export * from "./registry.ts";
export type { ServiceState } from "./service/state.ts";
export { assignors } from "./stream/assignors.ts";
