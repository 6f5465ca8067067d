import type { ClusterSpec, DiskSpec } from "../../runtime/index.ts";

/** A delay that is longer than any run. */
const HELD = { kind: "constant", us: 1e12 } as const;
/** A drift that slows a clock by a factor of one million, so that its timers effectively never fire. */
const STANDING_PPM = -999_999;

type Fixed = Omit<ClusterSpec, "faults" | "drawnFaults">;

/**
 * Returns a copy of the cluster for `scheduling: manual`. Deliveries, timers and disk syncs happen only when the fault
 * plan triggers them.
 */
export function withPlannedOrder({ nodes, disk, ...spec }: Fixed): Fixed {
  return {
    ...spec,
    nodes: nodes.map(({ disk: own, ...node }) => ({
      ...node,
      costUs: 0,
      driftPpm: STANDING_PPM,
      ...(own === undefined ? {} : { disk: heldDisk(own) }),
    })),
    disk: heldDisk(disk),
    network: {
      defaults: { latency: HELD, loss: 0, duplicate: 0, reorder: 0, reorderDelay: HELD, fifo: false },
      overrides: [],
    },
  };
}

/** Returns whether an fsync completes in the step that issues it. */
export function isInstant({ fsyncLatency }: DiskSpec): boolean {
  return fsyncLatency.kind === "constant" && fsyncLatency.us === 0;
}

function heldDisk(disk: DiskSpec): DiskSpec {
  return isInstant(disk) ? disk : { fsyncLatency: HELD };
}
