export * from "./registry.ts";
export type { ACTIONS } from "./replica-set/actions.ts";
export type { ruleSchema } from "./rule/options.ts";
