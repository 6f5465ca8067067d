export type { ClientState } from "./client.ts";
export { clientCountOf, clientPolicies, keyNamesOf } from "./client-fields.ts";
export { createKeyChooser } from "./key-distribution.ts";
export * from "./registry.ts";
export * from "./workload-fields.ts";
export * from "./workload.ts";
export { keyValue, KEY_VALUE_OPERATIONS, type EndpointMix } from "./key-value.ts";
