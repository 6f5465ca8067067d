export * from "./registry.ts";
export { createSessionStore, executeOnce } from "./state-machines/sessions.ts";
