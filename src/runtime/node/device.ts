/** The interface through which the runtime uses the model of disk queues and storage engines, which loads on demand. */
import type { Cluster } from "../cluster.ts";
import type { Scan } from "../faults/fault.ts";
import type { AfterRead } from "../program/program.ts";
import type { Node } from "./node.ts";

/** The model of a system's disks. The state of each one is in its `DiskState.queue`. */
export interface Device {
  /** The keys of the result of `measure`. */
  readonly measures: readonly string[];
  /** Returns the counters and gauges of a node's disk. */
  measure(node: Node, nowUs: number): Readonly<Record<string, number>>;
  /** See `Disk.put`. */
  put(cluster: Cluster, node: Node, key: string): void;
  /** See `Context.afterRead`. */
  afterRead(
    cluster: Cluster,
    node: Node,
    keys: readonly string[],
    plan: Scan["plan"],
    isBackground: boolean,
  ): AfterRead;
  /** Writes the log, and calls `scheduleSyncAfter` with the time at which that ends. Syncs stay in order. */
  sync(cluster: Cluster, node: Node, token: number, latencyUs: number): void;
  /** Handles an `io` event that the device has scheduled. */
  onIo(cluster: Cluster, node: Node, extra: number, payload: unknown): void;
  /** Called when the end of a `disk-stall` fault moves by `shiftUs`. */
  onStall(cluster: Cluster, node: Node, shiftUs: number): void;
  onCrash(cluster: Cluster, node: Node): void;
  onRestart(cluster: Cluster, node: Node): void;
}

/** The part of a device's state that the runtime reads. Times are in microseconds. */
export interface DeviceQueue {
  /** When the disk will have finished the operations in its queue. */
  freeUs: number;
  /** When the oldest write that a stalled storage engine has not accepted was issued, if there is one. */
  waitingSinceUs: number | undefined;
  /** Why the storage engine accepts no writes, as a clause. */
  stallReason: string | undefined;
}
