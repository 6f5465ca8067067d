export {
  POLICY_NAMES,
  type PolicyName,
  countHits,
  createReplacement,
  invalidateKey,
  accessKey,
} from "./cache/replacement.ts";
export * from "./registry.ts";
export type { ServiceState } from "./service/state.ts";
export { assignors } from "./stream/assignors.ts";
export type { RESHARD } from "./shard-router/options.ts";
