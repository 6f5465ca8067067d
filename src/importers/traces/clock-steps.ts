/** Aligns the clocks of processes, and finds those that were set back, so that requests from different times appear to overlap. */
import { addToGroup, percentile } from "../../base/index.ts";
import { endpointsOf, requestsOf, type Request, type Service } from "./requests.ts";
import type { Period, Repeats } from "./span-order.ts";

/** Offsets between two clocks count as equal within this time. */
const MIN_STEP_US = 100_000;
/** Fewer calls with an offset of their own are outliers. */
const MIN_CALLS = 10;

const isTimed = ({ source, hasClientSpan, topic, outcome }: Request): boolean =>
  source === "server" && hasClientSpan && topic === undefined && outcome === "ok";
/** A server span lies within its client span, so the offset of its clock is between these bounds (Cristian 1989). */
const lowOf = (call: Request): number => Math.min(call.startUs - call.sentUs, call.endUs - call.receivedUs);
const highOf = (call: Request): number => Math.max(call.startUs - call.sentUs, call.endUs - call.receivedUs);

/** Returns the process whose clock gave a request's `startUs` and `endUs`. */
const clockOf = ({ source, instance, caller }: Request): number =>
  source === "client" || source === "lost" ? caller!.instance : instance;

/** Smaller offsets hardly change a rate. */
const MIN_OFFSET_US = 1e6;

/** Removes large constant offsets, which would make replicas seem to serve their requests in different periods. */
export function alignProcesses(services: readonly Service[]): void {
  const endpoints = endpointsOf(services);
  const isFar = (call: Request): boolean =>
    isTimed(call) && Math.abs(lowOf(call)) > MIN_OFFSET_US && Math.abs(highOf(call)) > MIN_OFFSET_US;
  if (!endpoints.some(({ requests }) => requests.some(isFar))) return;
  const all = services.flatMap(requestsOf);
  const links = new Map<number, (readonly [other: number, aheadUs: number])[]>();
  for (const [server, received] of Map.groupBy(all.filter(isTimed), ({ instance }) => instance))
    for (const [client, own] of Map.groupBy(received, ({ caller }) => caller!.instance)) {
      const offsetsUs = Float64Array.from(own, (call) => (lowOf(call) + highOf(call)) / 2).sort();
      const aheadUs = Math.round(percentile(offsetsUs, 0.5));
      addToGroup(links, client, [server, Math.abs(aheadUs) > MIN_OFFSET_US ? aheadUs : 0]);
      addToGroup(links, server, [client, Math.abs(aheadUs) > MIN_OFFSET_US ? -aheadUs : 0]);
    }
  const shiftsUs = new Map<number, number>();
  for (const first of links.keys()) {
    if (shiftsUs.has(first)) continue;
    const aheadsUs = new Map([[first, 0]]);
    for (const [instance, ownUs] of aheadsUs)
      for (const [other, us] of links.get(instance)!)
        if (!aheadsUs.has(other)) aheadsUs.set(other, ownUs + us);
    // Most clocks are taken to be right.
    const usualUs = percentile(Float64Array.from(aheadsUs.values()).sort(), 0.5);
    for (const [instance, us] of aheadsUs) shiftsUs.set(instance, usualUs - us);
  }
  const shiftOf = (request: Request): number => shiftsUs.get(clockOf(request)) ?? 0;
  for (const request of all) {
    const [ownUs, callerUs] = [request, request.hasClientSpan ? request.caller! : request].map(shiftOf) as [
      number,
      number,
    ];
    request.startUs += ownUs;
    request.endUs += ownUs;
    request.sentUs += callerUs;
    request.receivedUs += callerUs;
  }
}

/**
 * Sets `isMistimed`, and returns the services that have such requests.
 *
 * @param known - The result of `findRepeats` for each process.
 */
export function markClockSteps(services: readonly Service[], known: ReadonlyMap<number, Repeats>): Service[] {
  const repeated = new Map(
    Array.from(known).flatMap(([process, { periods }]) => (periods.length > 0 ? [[process, periods]] : [])),
  );
  const addRepeats = (
    instance: number,
    epochs: readonly Request[][],
    timeOf: (call: Request) => number,
  ): void => {
    const periods = epochs
      .map((calls) => calls.map(timeOf).sort((a, b) => a - b))
      .map((times): Period => [times[0]!, times.at(-1)!])
      .sort(([a], [b]) => a - b);
    let latestUs = -Infinity;
    for (const [fromUs, toUs] of periods) {
      if (latestUs - fromUs > MIN_STEP_US)
        repeated.set(instance, [...(repeated.get(instance) ?? []), [fromUs, Math.min(toUs, latestUs)]]);
      latestUs = Math.max(latestUs, toUs);
    }
  };
  for (const service of services) {
    const all = requestsOf(service);
    // Most clocks agree.
    if (
      !all.some((call) => isTimed(call) && (lowOf(call) > MIN_STEP_US / 2 || highOf(call) < -MIN_STEP_US / 2))
    )
      continue;
    const calls = all.filter(isTimed);
    for (const [server, received] of Map.groupBy(calls, ({ instance }) => instance))
      for (const [client, own] of Map.groupBy(received, ({ caller }) => caller!.instance)) {
        // The clock that was set back is the one on which the calls with different offsets have the same times.
        const epochs = splitByOffset(own);
        if (epochs.length < 2) continue;
        addRepeats(server, epochs, ({ startUs }) => startUs);
        addRepeats(client, epochs, ({ sentUs }) => sentUs);
      }
  }
  if (repeated.size === 0) return [];
  return services.filter((service) => {
    const requests = requestsOf(service);
    for (const request of requests) {
      const { startUs, endUs } = request;
      request.isMistimed = (repeated.get(clockOf(request)) ?? []).some(
        ([fromUs, toUs]) => endUs >= fromUs && startUs <= toUs,
      );
    }
    return requests.some(({ isMistimed }) => isMistimed);
  });
}

/** Groups the calls between two processes by the offset of their clocks. */
function splitByOffset(calls: readonly Request[]): Request[][] {
  const epochs: Request[][] = [];
  for (const call of calls.toSorted((a, b) => highOf(a) - highOf(b)))
    if (epochs.length === 0 || lowOf(call) > highOf(epochs.at(-1)![0]!) + MIN_STEP_US) epochs.push([call]);
    else epochs.at(-1)!.push(call);
  return epochs.filter(({ length }) => length >= MIN_CALLS);
}
