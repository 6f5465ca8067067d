/** What only scenarios with a storage engine or a disk queue need. `loadPrograms` imports it on demand. */
import type { DiskSpec } from "../runtime/index.ts";
import { createDevice, storageProblems } from "../storage/index.ts";
import type { Diagnostic } from "./parse/diagnostic.ts";
import { optionProblem } from "./parse/node-options.ts";
import type { ClusterSettings, System } from "./topology/systems.ts";

export { findStorageProblems, STORAGE_METRICS, storageSchema } from "../storage/index.ts";

/** Returns the part of a system's disk specification that describes its queue and storage engine, if it has either. */
export function queueOf(
  { disk, storage }: ClusterSettings,
  valueSize: number | undefined,
): Partial<DiskSpec> {
  const { iops, bandwidth, readLatency, size } = disk;
  if ((storage ?? iops ?? bandwidth) === undefined) return {};
  return { device: createDevice(storage, valueSize, size), iops, bytesPerUs: bandwidth, readLatency };
}

export function checkStorage({ program, settings: { storage, disk }, path }: System): Diagnostic[] {
  if (storage === undefined) return [];
  const at = [...path, "storage"];
  if (program.store?.usesEngine === true)
    return storageProblems(storage, disk.size).map((problem) => optionProblem(problem, at));
  const problem = `the program "${program.name}" stores no records on disk, so it cannot have a storage engine`;
  return [
    { path: at, atKey: true, problem, accepted: ["a store such as `single-node`, `raft` or `quorum`"] },
  ];
}
