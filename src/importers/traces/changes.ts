/** Finds endpoints whose behavior changes during a recording, or with the load of another service. A scenario has only the average. */
import { countLeading, mean } from "../../base/index.ts";
import { dependsOnLoad, MAX_OBSERVATIONS, SLACK } from "./independence.ts";
import type { Load } from "./load.ts";
import { endsAtTimeout, surpriseOf } from "./policies.ts";
import { leadOf, type CallWaits } from "./queueing.ts";
import { callsOf, type Endpoint, type Request } from "./requests.ts";

/** A smaller shift of the work, as a fraction of a request's time, is not a change. */
const MIN_SHIFT = 0.1;

/**
 * Compares the earlier with the later requests of the recording that gives the load, without their known waits.
 *
 * @param others - The sorted times of the requests of other services. `isShared` is set if those delay this endpoint.
 */
export function findChanges(
  { requests }: Endpoint,
  { fromUs, toUs }: Load,
  waits: CallWaits,
  toleranceUs: number,
  others: readonly Record<"startsUs" | "endsUs", Float64Array>[],
): Record<"work" | "errors" | "calls" | "isShared" | "hasBadReplica", boolean> {
  const stride = Math.ceil(requests.length / MAX_OBSERVATIONS);
  const calm = requests.filter(
    (one, at) =>
      at % stride === 0 &&
      one.startUs >= fromUs &&
      one.startUs <= toUs &&
      one.source !== "lost" &&
      one.outage === undefined &&
      !one.isShed &&
      !one.isMistimed,
  );
  const timed = calm.filter((one) => !one.hasFailed && !endsAtTimeout(one));
  const works = timed
    .map((one) => ({ us: leadOf(one, waits) - one.queuedUs, load: one.startUs }))
    .filter(({ us }) => !Number.isNaN(us));
  const slackUs = MIN_SHIFT * mean(timed.map(({ startUs, endUs, queuedUs }) => endUs - startUs - queuedUs));
  const own = requests.filter(
    ({ startUs, outage, isShed, outcome, calls }) =>
      startUs >= fromUs &&
      startUs <= toUs &&
      outage === undefined &&
      !isShed &&
      outcome !== "timeout" &&
      calls.every((call) => call.outcome === "ok"),
  );
  const whole = calm.filter(
    ({ hasFailed, calls }) => !hasFailed && calls.every(({ outcome }) => outcome === "ok"),
  );
  const callees = Map.groupBy(callsOf(whole), ({ endpoint }) => endpoint);
  // Skip the calls that are rare, or that each request makes once.
  const counts = Array.from(callees).flatMap(([callee, { length }]) =>
    length < MIN_SHIFT * whole.length || length === whole.length
      ? []
      : [
          whole.map(({ calls, startUs }) => ({
            us: calls.filter(({ endpoint }) => endpoint === callee).length,
            load: startUs,
          })),
        ],
  );
  // The test is the one for contention, with the time in place of the load.
  return {
    work: dependsOnLoad(works, slackUs + toleranceUs),
    errors: hasUnevenErrors(own, inPeriods),
    hasBadReplica: hasUnevenErrors(
      own.filter(({ source }) => source === "server"),
      (all) => [...Map.groupBy(all, ({ instance }) => instance).values()],
    ),
    calls: counts.some((one) => dependsOnLoad(one, 0)),
    isShared: others.some(({ startsUs, endsUs }) =>
      dependsOnLoad(
        works.map(({ us, load: atUs }) => ({
          us,
          load: countBefore(startsUs, atUs) - countBefore(endsUs, atUs),
        })),
        (SLACK / MIN_SHIFT) * slackUs + toleranceUs,
      ),
    ),
  };
}

const countBefore = (timesUs: Float64Array, atUs: number): number =>
  countLeading(timesUs.length, (at) => timesUs[at]! < atUs);

/** The numbers of parts into which the requests are divided to find one with more errors. */
const PARTS = [4, 16, 64];
/** The negative log-probability from which errors are uneven. It is high, because the attempts of a call often fail together. */
const MIN_SURPRISE = 25;

function inPeriods(requests: readonly Request[]): Request[][] {
  const sorted = requests.toSorted((a, b) => a.startUs - b.startUs);
  return PARTS.flatMap((parts) => {
    const size = Math.ceil(sorted.length / parts);
    return Array.from({ length: parts }, (_, at) => sorted.slice(at * size, (at + 1) * size));
  });
}

/** Returns whether the error rate of some group of requests differs from that of all. */
function hasUnevenErrors(
  requests: readonly Request[],
  groupsOf: (all: readonly Request[]) => Request[][],
): boolean {
  const errorsIn = (some: readonly Request[]): number =>
    some.filter((one) => one.hasFailed || one.outcome === "error").length;
  const rate = errorsIn(requests) / requests.length;
  return (
    rate > 0 &&
    groupsOf(requests).some((some) => surpriseOf(errorsIn(some), some.length, rate) > MIN_SURPRISE)
  );
}
