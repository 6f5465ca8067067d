export * from "./registry.ts";
export { createSessionStore, executeOnce } from "./state-machine.ts";
