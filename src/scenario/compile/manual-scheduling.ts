import type { ClusterSpec, DiskSpec } from "../../runtime/index.ts";

/** A delay that is longer than any run. */
const INDEFINITE_DELAY = { kind: "constant", us: 1e12 } as const;
/** A drift that slows a clock by a factor of one million, so that its timers effectively never fire. */
const FROZEN_CLOCK_PPM = -999_999;

type SpecWithoutFaults = Omit<ClusterSpec, "faults" | "drawnFaults">;

/**
 * Returns a copy of the cluster for `scheduling: manual`. Deliveries, timers and disk syncs happen only when the fault
 * plan triggers them.
 */
export function withManualScheduling({ nodes, disk, ...spec }: SpecWithoutFaults): SpecWithoutFaults {
  return {
    ...spec,
    nodes: nodes.map(({ disk: own, ...node }) => ({
      ...node,
      costUs: 0,
      driftPpm: FROZEN_CLOCK_PPM,
      ...(own === undefined ? {} : { disk: withManualFsync(own) }),
    })),
    disk: withManualFsync(disk),
    network: {
      defaults: {
        latency: INDEFINITE_DELAY,
        loss: 0,
        duplicate: 0,
        reorder: 0,
        reorderDelay: INDEFINITE_DELAY,
        fifo: false,
      },
      overrides: [],
    },
  };
}

/** Returns whether an fsync completes in the step that issues it. */
export function hasInstantFsync({ fsyncLatency }: DiskSpec): boolean {
  return fsyncLatency.kind === "constant" && fsyncLatency.us === 0;
}

function withManualFsync(disk: DiskSpec): DiskSpec {
  return hasInstantFsync(disk) ? disk : { fsyncLatency: INDEFINITE_DELAY };
}
