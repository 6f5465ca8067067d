/** Finds endpoints whose behavior changes during a recording. A scenario has only the average. */
import { mean } from "../../base/index.ts";
import { dependsOnLoad, MAX_OBSERVATIONS } from "./independence.ts";
import type { Load } from "./load.ts";
import { endsAtTimeout } from "./policies.ts";
import { leadOf, type CallWaits } from "./queueing.ts";
import { callsOf, type Endpoint } from "./requests.ts";

/** A smaller shift of the work, as a fraction of a request's time, is not a change. */
const MIN_SHIFT = 0.1;

/** Compares the earlier with the later requests of the recording that gives the load, without their known waits. */
export function findChanges(
  { requests }: Endpoint,
  { fromUs, toUs }: Load,
  waits: CallWaits,
  toleranceUs: number,
): { work: boolean; errors: boolean; calls: boolean } {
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
  const failures = calm
    .filter(({ calls }) => calls.every(({ outcome }) => outcome === "ok"))
    .map(({ hasFailed, startUs }) => ({ us: Number(hasFailed), load: startUs }));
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
    errors: dependsOnLoad(failures, 0),
    calls: counts.some((one) => dependsOnLoad(one, 0)),
  };
}
