/** Utilization and waiters of each pool and local lock. */
import { UNNAMED, type Cluster, type Node } from "../../runtime/index.ts";
import type { Metric, RunView } from "./metric.ts";

/** The use of a pool or local lock at the replicas of a service. */
export interface ResourceTotals {
  readonly service: string;
  readonly kind: "pool" | "lock";
  readonly name: string;
  /** Null for a lock with `perKey`, and if the replicas were down, or their shard was not in use, throughout. */
  readonly utilization: number | null;
  /** The mean number of waiters, summed over the replicas. */
  readonly meanWaiters: number;
  /** The maximum number of waiters at any one replica. */
  readonly maxWaiters: number;
}

const SELECTION =
  "Select a service with `of`, and a pool or lock with `resource`. If several match, the highest value is reported. Locks with `store` are not measured.";

export const resourceMetrics: readonly Metric[] = [
  {
    ...define(
      "resource-utilization",
      "utilization",
      "The mean fraction of a pool's `size` in use, or the fraction of time for which a lock has at least one holder. Time during which a replica is down, or its shard is not in use, is excluded. A lock with `perKey` has no value.",
    ),
    isFraction: true,
    scaling: "independent",
  },
  define(
    "resource-waiters mean",
    "meanWaiters",
    "The mean number of steps that wait for a pool or lock, summed over the replicas and keys. As in `in-flight mean`, a replica that is down counts as having none.",
  ),
  define(
    "resource-waiters max",
    "maxWaiters",
    "The greatest number of steps that waited for a pool or lock at one node.",
  ),
];

function define(name: string, field: "utilization" | "meanWaiters" | "maxWaiters", what: string): Metric {
  return {
    name,
    unit: "",
    description: `${what} ${SELECTION}`,
    hasWindow: true,
    scope: "replicas",
    side: "resource",
    compute(view) {
      const values = selectResources(view).flatMap((totals) => totals[field] ?? []);
      return values.length === 0 ? null : Math.max(...values);
    },
    whyNone: (view) =>
      selectResources(view).length === 0
        ? "none of these nodes has a pool or a local lock"
        : "it is not defined for a lock with `perKey`, or while all replicas are down or their shard is not in use",
  };
}

function selectResources({ cluster, untilUs, replicas, whole, part = {} }: RunView): ResourceTotals[] {
  const { fromUs = 0, toUs = Infinity, resource } = part;
  const nodes = cluster.nodes.filter(({ id }) => replicas?.has(id) !== false);
  return resourceTotalsOf(cluster, whole?.untilUs ?? untilUs, nodes, { fromUs, toUs }).filter(
    ({ name }) => name === (resource ?? name),
  );
}

/** Returns the totals of every pool and local lock up to `nowUs`, or nothing if the run does not record them. */
export function resourceTotalsOf(
  { recorder: { calls }, nodes: all }: Cluster,
  nowUs: number,
  nodes: readonly Node[] = all,
  window = { fromUs: 0, toUs: Infinity },
): ResourceTotals[] {
  if (calls === undefined) return [];
  const index = calls.indexOf(window);
  const durationUs = Math.min(nowUs, window.toUs) - window.fromUs;
  const rows = nodes.flatMap(({ id, spec }) =>
    calls.resources
      .usageOf(id, index, nowUs)
      .map(([resource, usage]) => ({ service: spec.group ?? UNNAMED.replica, resource, ...usage })),
  );
  return Array.from(
    Map.groupBy(rows, ({ service, resource }) => `${service} ${resource}`).values(),
    (parts) => {
      const sum = (field: "availableUs" | "heldUs" | "waitedUs"): number =>
        parts.reduce((total, one) => total + one[field], 0);
      const { service, resource } = parts[0]!;
      const [kind, name] = resource.split(" ") as [ResourceTotals["kind"], string];
      return {
        service,
        kind,
        name,
        utilization: sum("availableUs") === 0 ? null : sum("heldUs") / sum("availableUs"),
        meanWaiters: durationUs <= 0 ? 0 : sum("waitedUs") / durationUs,
        maxWaiters: Math.max(...parts.map(({ maxWaiters }) => maxWaiters)),
      };
    },
  );
}
