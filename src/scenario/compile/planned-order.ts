import type { ClusterSpec, DiskSpec } from "../../runtime/index.ts";

/** Longer than any run, µs. */
const HELD = { kind: "constant", us: 1e12 } as const;
/** A clock that loses all but a millionth: its timers wait a million times as long. */
const STANDING_PPM = -999_999;

type Fixed = Omit<ClusterSpec, "faults" | "drawnFaults">;

/** The same cluster in which nothing that takes time happens by itself: its fault plan takes every step. */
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

/** True where a sync completes with the step that issues it. */
export function isInstant({ fsyncLatency }: DiskSpec): boolean {
  return fsyncLatency.kind === "constant" && fsyncLatency.us === 0;
}

function heldDisk(disk: DiskSpec): DiskSpec {
  return isInstant(disk) ? disk : { fsyncLatency: HELD };
}
