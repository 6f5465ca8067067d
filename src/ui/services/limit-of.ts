import { quantile } from "../run/link-records.ts";
import type { CallGroup } from "./call-graph.ts";
import type { RunLoad } from "./run-load.ts";

/** The service that is full first when more is asked of a system. */
export interface Limit {
  readonly service: string;
  /** Requests to the system that is asked, a second. */
  readonly perSecond: number;
}

/** Time between two estimates, µs. */
const EACH_US = 1_000_000;

/** A system that completes less than this fraction of its requests does not pass its load on. */
const KEEPS_UP = 0.9;

/** The measure that counts the requests that a system has passed on. A cache passes on all that it needs to. */
const COMPLETED: Partial<Record<CallGroup["kind"], string>> = {
  service: "served",
  queue: "acknowledged",
  stream: "processed",
};

/**
 * The limit of a system and of all that it calls, over the run as far as it is computed. What a service can do counts in requests
 * to the system: one that is called for every tenth of them can do ten times as many.
 *
 * @returns Undefined if a service on the way has no estimate, if load comes from more than one source, or if something other than
 * slots may be the bottleneck.
 */
export function limitOf(load: RunLoad, system: string): Limit | undefined {
  const reached = calledBy(load.groups, system);
  const sources = reached
    .flatMap(({ name }) => load.callersOf(name))
    .filter((caller) => !reached.includes(caller));
  if (sources.length > 1 || reached.some(({ nodes }) => load.hasOtherBottleneck(nodes))) return undefined;
  const limits: Limit[] = [];
  for (const { name: service, kind } of reached) {
    if (kind !== "service" || load.series(service).at("offered", load.rowAt(load.sampledUs)) === 0) continue;
    const upstream = reached.filter(
      ({ name }) => name !== service && calledBy(load.groups, name).some((to) => to.name === service),
    );
    // Few requests make a wrong estimate, and so does a fault: the median keeps neither.
    const perSecond = quantile(estimates(load, system, service, upstream), 0.5);
    if (perSecond === undefined) return undefined;
    limits.push({ service, perSecond });
  }
  return limits.toSorted((a, b) => a.perSecond - b.perSecond)[0];
}

/** Whether the limit of a system applies at a row. It does not while a service on the way is unevenly loaded. */
export function limitApplies(load: RunLoad, system: string, row: number): boolean {
  return !calledBy(load.groups, system).some(
    ({ name, kind }) => kind === "service" && load.isUnevenlyLoaded(name, row),
  );
}

/**
 * Returns the estimates in ascending order. Retries and redeliveries inflate the number of calls per request, so samples with them
 * are used only if there are no others. An `upstream` system that queues or rejects requests deflates it, so those samples are not used.
 */
function estimates(
  load: RunLoad,
  system: string,
  service: string,
  upstream: readonly CallGroup[],
): readonly number[] {
  const [calm, all]: [number[], number[]] = [[], []];
  for (let timeUs = EACH_US; timeUs <= load.sampledUs; timeUs += EACH_US) {
    const row = load.rowAt(timeUs);
    const { offered } = load.service(service, row);
    const capacity = load.slotCapacity(service, row);
    const asked = service === system ? offered : load.service(system, row).offered;
    if (capacity === undefined || offered === 0 || asked === 0) continue;
    const isHeldBack = upstream.some(({ name, kind }) => {
      const completed = COMPLETED[kind];
      return (
        completed !== undefined &&
        load.rate(name, completed, row)! < KEEPS_UP * load.rate(name, "offered", row)!
      );
    });
    if (isHeldBack) continue;
    const estimate = (capacity * asked) / offered;
    all.push(estimate);
    const isAmplified = load.groups.some(({ name }) =>
      ["offered retries", "redelivered"].some((measure) => (load.rate(name, measure, row) ?? 0) > 0),
    );
    if (!isAmplified) calm.push(estimate);
  }
  return (calm.length > 0 ? calm : all).sort((a, b) => a - b);
}

/** A system and those that it calls, directly or through others. */
function calledBy(groups: readonly CallGroup[], system: string): readonly CallGroup[] {
  const found = new Set([system]);
  // A set that grows is walked to its new end.
  for (const name of found) groups.find((group) => group.name === name)?.calls.forEach((to) => found.add(to));
  return groups.filter(({ name }) => found.has(name));
}
