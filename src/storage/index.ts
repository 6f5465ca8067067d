export { createDevice } from "./device.ts";
export { STORAGE_METRICS } from "./metrics.ts";
export { storageProblems, storageSchema, type StorageOptions } from "./options.ts";
