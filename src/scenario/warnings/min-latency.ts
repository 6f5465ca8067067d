import { minSampleUs } from "../../kernel/index.ts";
import type { System } from "../topology/systems.ts";
import type { Owner, RequestKind, Topology } from "./topology.ts";
import { type RequestPath } from "../../runtime/index.ts";

type Call = RequestPath["steps"][number][number];

/**
 * Returns a function that gives a lower bound on the latency of a caller's successful request to a system or its
 * standbys, in microseconds. The bound is the sum of:
 *
 * - the round trip on the fastest link,
 * - the minimum service time (0 for a store), and
 * - the bounds of the downstream calls that every read, or every write, makes.
 */
export function minLatencies(
  topology: Topology,
): (caller: Owner, name: string | undefined, kind: RequestKind) => number {
  const { faults, scenario } = topology;
  const { network } = scenario.document;
  if (faults.some((fault) => "factor" in fault && fault.factor < 1)) return () => 0;
  const latencies = [network, network.clients, ...network.links].flatMap((link) => [
    ...(link?.latency === undefined ? [] : [link.latency]),
    ...Object.values(link?.latencyByMessage ?? {}),
  ]);
  const roundTripUs = 2 * latencies.reduce((min, latency) => Math.min(min, minSampleUs(latency)), Infinity);
  const known = { reads: new Map<System, number>(), writes: new Map<System, number>() };
  /** Returns a lower bound on the latency of a request to `system`, given such bounds for the systems that it calls. */
  const systemBoundUs = (
    system: System,
    kind: RequestKind,
    calleeBoundUs: (callee: System) => number,
  ): number => {
    const { requestPath } = system.program.server ?? {};
    if (requestPath === undefined) return roundTripUs;
    const callBoundUs = ({ to, probability = 1, only = kind }: Call): number =>
      probability < 1 || only !== kind ? 0 : Math.min(...topology.calleesOf(system, to).map(calleeBoundUs));
    const replicaBoundUs = (options: unknown): number => {
      const { serviceTime, steps } = requestPath(options);
      const workUs =
        serviceTime === undefined || topology.isChanged(system, "serviceTime") ? 0 : minSampleUs(serviceTime);
      return steps.reduce((sum, step) => sum + Math.max(...step.map(callBoundUs)), workUs);
    };
    return roundTripUs + Math.min(...topology.optionsOf(system).map(replicaBoundUs));
  };
  const boundUs = (root: System, kind: RequestKind): number => {
    const bounds = known[kind];
    // Use an explicit stack, because a call chain can be deeper than the call stack. A system is reevaluated once its
    // callees are known.
    const pending = [root];
    while (!bounds.has(root)) {
      const [system, depth] = [pending.at(-1)!, pending.length];
      const us = systemBoundUs(system, kind, (callee) => {
        if (!bounds.has(callee)) pending.push(callee);
        return bounds.get(callee) ?? 0;
      });
      if (pending.length === depth) bounds.set(pending.pop()!, us);
    }
    return bounds.get(root)!;
  };
  return (caller, name, kind) =>
    Math.min(...topology.calleesOf(caller, name).map((one) => boundUs(one, kind)));
}
