export type { ClientState } from "./client.ts";
export { createKeyChooser } from "./key-distribution.ts";
export * from "./registry.ts";
export * from "./workload-fields.ts";
export * from "./workload-kind.ts";
export type { ClientOptions } from "./workload.ts";
