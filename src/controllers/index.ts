export * from "./registry.ts";
export type { ACTIONS } from "./replica-set/actions.ts";
