export { createDevice } from "./device.ts";
export { findStorageProblems, type StorageFindings } from "./findings.ts";
export { STORAGE_METRICS } from "./metrics.ts";
export { storageProblems, storageSchema } from "./options.ts";
