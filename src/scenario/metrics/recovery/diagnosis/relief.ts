/**
 * Tests a bottleneck by experiment. It explains an outage only if the requests succeed in a control run in which its
 * limit is lifted. Otherwise, that run shows what else stands in their way.
 */
import { withoutKeys } from "../../../../base/index.ts";
import {
  isRandom,
  resolveNodes,
  type Cluster,
  type ClusterSpec,
  type Fault,
  type Node,
  type NodeSpec,
} from "../../../../runtime/index.ts";
import { disturbancesOf, withoutDisturbances } from "../disturbances.ts";
import type { BottleneckKind } from "./bottleneck.ts";
import type { Component } from "./load-window.ts";

/** A resource of one system. */
export interface Resource {
  readonly system: Component;
  readonly kind: BottleneckKind;
  /** The name of the pool, or of the option that sets the limit. */
  readonly resource?: string | undefined;
}

/** The largest concurrency that a scenario can set. */
const UNLIMITED = 100_000;
const INSTANT_CPU = { costUs: 0, hasFreeHandshakes: true } as const;

/**
 * Returns the run without the limits on some resources. Undefined if a limit cannot be lifted, as with a lock, or if a
 * fault or rule sets it together with that of another system.
 */
export function withoutLimits(cluster: Cluster, resources: readonly Resource[]): ClusterSpec | undefined {
  const nodes = [...cluster.spec.nodes];
  let { faults } = cluster.spec;
  for (const one of resources) {
    const lifted = new Set<string>();
    for (const { id, spec } of one.system.reserved) {
      const options = unlimitedOptions(one, spec);
      if (options === undefined) return undefined;
      for (const key of Object.keys(options)) lifted.add(key);
      nodes[id] = {
        ...spec,
        options: { ...(spec.options as object), ...options },
        ...(one.kind === "cpu" && INSTANT_CPU),
      };
    }
    let isShared = false;
    const withoutLifted = (fault: Fault): Fault => {
      if (fault.do !== "reconfigure" || !Object.keys(fault.settings).some((key) => lifted.has(key)))
        return fault;
      const isOwn = fault.nodes.some(isRandom)
        ? [true, false]
        : resolveNodes(cluster, fault.nodes).map((node) => one.system.reserved.includes(node));
      if (!isOwn.includes(true)) return fault;
      isShared ||= isOwn.includes(false);
      return { ...fault, settings: withoutKeys(fault.settings, Array.from(lifted)) };
    };
    faults = faults.map((planned) => ({ ...planned, fault: withoutLifted(planned.fault) }));
    for (const { id, program } of cluster.nodes) {
      if (program.display.kind !== "controller") continue;
      const options = nodes[id]!.options as { readonly steps?: readonly (Fault | number)[] };
      const steps = options.steps?.map((step) => (typeof step === "number" ? step : withoutLifted(step)));
      if (steps !== undefined) nodes[id] = { ...nodes[id]!, options: { ...options, steps } };
    }
    if (isShared) return undefined;
  }
  return { ...cluster.spec, nodes, faults };
}

const INSTANT_DISK = {
  fsyncLatency: { kind: "constant", us: 0 },
  iops: undefined,
  bytesPerUs: undefined,
  readLatency: undefined,
} as const;

/** Returns the run in which the CPU or the disk of some nodes takes no time, even during a fault. */
export function withInstantDevice(
  cluster: Cluster,
  nodes: readonly Node[],
  kind: BottleneckKind,
): ClusterSpec {
  const ids = new Set(nodes.map(({ id }) => id));
  const slowdowns = kind === "cpu" ? ["slow-node"] : ["disk-slow", "disk-stall"];
  const spec = withoutDisturbances(
    cluster,
    disturbancesOf(cluster, cluster.spec.untilUs).filter(
      (one) => slowdowns.includes(one.kind) && one.nodes.some((id) => ids.has(id)),
    ),
  );
  const instant = (node: NodeSpec): NodeSpec =>
    kind === "cpu"
      ? { ...node, ...INSTANT_CPU }
      : { ...node, disk: { ...(node.disk ?? spec.disk), ...INSTANT_DISK } };
  return { ...spec, nodes: spec.nodes.map((node, id) => (ids.has(id) ? instant(node) : node)) };
}

function unlimitedOptions({ system, kind, resource }: Resource, { options }: NodeSpec): object | undefined {
  if (kind === "work" || kind === "cores")
    return { concurrency: UNLIMITED, cores: undefined, contention: undefined };
  if (kind === "cpu") return {};
  if (kind === "concurrency") return { concurrency: UNLIMITED };
  if (kind === "in-flight") return { maxInFlight: undefined };
  if (kind === "rate-limit" && resource === undefined) return { rateLimit: undefined };
  if (kind === "connections" && system.kind === "load-balancer") return { connections: undefined };
  if (kind === "connections" && system.kind === "pooler") return { poolSize: UNLIMITED };
  if (kind === "deliveries" && resource === "prefetch") return { prefetch: UNLIMITED };
  if (kind !== "pool" || resource === undefined) return undefined;
  const { pools } = options as { pools: Readonly<Record<string, object>> };
  return { pools: { ...pools, [resource]: { ...pools[resource], size: UNLIMITED } } };
}
