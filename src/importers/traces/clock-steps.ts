/** Finds clocks that were set back during a recording, so that requests from different times appear to overlap. */
import { groupBy } from "../../base/index.ts";
import { requestsOf, type Request, type Service } from "./requests.ts";

/** Offsets between two clocks count as equal within this time. */
const MIN_STEP_US = 100_000;
/** Fewer calls with an offset of their own are outliers. */
const MIN_CALLS = 10;

type Period = readonly [fromUs: number, toUs: number];

const isTimed = ({ source, hasClientSpan, topic, outcome }: Request): boolean =>
  source === "server" && hasClientSpan && topic === undefined && outcome === "ok";
/** A server span lies within its client span, so the offset of its clock is between these bounds (Cristian 1989). */
const lowOf = (call: Request): number => Math.min(call.startUs - call.sentUs, call.endUs - call.receivedUs);
const highOf = (call: Request): number => Math.max(call.startUs - call.sentUs, call.endUs - call.receivedUs);

/** Sets `isMistimed`, and returns the services that have such requests. */
export function markClockSteps(services: readonly Service[]): Service[] {
  const repeated = new Map<number, Period[]>();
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
    for (const [server, received] of groupBy(calls, ({ instance }) => instance))
      for (const [client, own] of groupBy(received, ({ caller }) => caller!.instance)) {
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
      const { instance, startUs, endUs, caller } = request;
      request.isMistimed = (
        repeated.get(instance < 0 ? (caller?.instance ?? instance) : instance) ?? []
      ).some(([fromUs, toUs]) => endUs >= fromUs && startUs <= toUs);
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
