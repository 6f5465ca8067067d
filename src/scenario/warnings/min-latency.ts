import { leastUs, type Distribution } from "../../kernel/index.ts";
import type { System } from "../systems.ts";
import type { RequestKind, Topology } from "./topology.ts";

/** Options of services and balancers that take time. */
interface Working {
  readonly work?: Distribution;
  readonly calls?: string | readonly (readonly Call[])[];
}

interface Call {
  readonly to: string;
  readonly share?: number;
  readonly only?: RequestKind;
}

/**
 * Returns a function that gives a lower bound, in µs, on the latency of a successful request to a system: the round trip on the
 * fastest link, the service time, and the calls that every request of that kind makes. A store's own work counts as 0.
 */
export function minLatencies(topology: Topology): (system: System, kind: RequestKind) => number {
  const { faults, scenario } = topology;
  const { network } = scenario.document;
  if (faults.some((fault) => "factor" in fault && fault.factor < 1)) return () => 0;
  const latencies = [network, network.clients, ...network.links].flatMap((link) => [
    ...(link?.latency === undefined ? [] : [link.latency]),
    ...Object.values(link?.latencyOf ?? {}),
  ]);
  const roundTripUs = 2 * latencies.reduce((min, latency) => Math.min(min, leastUs(latency)), Infinity);
  const known = { reads: new Map<System, number>(), writes: new Map<System, number>() };
  const ofSystem = (system: System, kind: RequestKind): number => {
    if (system.program.name !== "service" && system.program.name !== "balancer") return roundTripUs;
    if (known[kind].has(system)) return known[kind].get(system)!;
    const ofCall = ({ to, share = 1, only = kind }: Call): number =>
      share < 1 || only !== kind ? 0 : ofSystem(topology.systemNamed(to), kind);
    const ofReplica = ({ work, calls = [] }: Working): number => {
      const steps = typeof calls === "string" ? [[{ to: calls }]] : calls;
      const workUs = work === undefined || topology.isChanged(system, "work") ? 0 : leastUs(work);
      return steps.reduce((sum, step) => sum + Math.max(...step.map(ofCall)), workUs);
    };
    const us = roundTripUs + Math.min(...(topology.optionsOf(system) as readonly Working[]).map(ofReplica));
    known[kind].set(system, us);
    return us;
  };
  return ofSystem;
}
