import { percentile } from "../../../../base/index.ts";
import type { CallGroup } from "./call-graph.ts";
import { MEAN_US, type RunLoad } from "./run-load.ts";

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

/**
 * The limit of a system and of all that it calls, in the configuration at a row. What a service can do counts in requests
 * to the system: one that is called for every tenth of them can do ten times as many.
 *
 * @returns Undefined if a service on the way has no estimate, if load comes from more than one source, or if something other than
 * slots may be the bottleneck.
 */
export function limitOf(load: RunLoad, system: string, row: number): Limit | undefined {
  const reached = calledBy(load, system);
  const sources = reached
    .flatMap(({ name }) => load.callersOf(name))
    .filter((caller) => !reached.includes(caller));
  if (sources.length > 1 || reached.some(({ nodes }) => load.hasOtherBottleneck(nodes))) return undefined;
  const windows = windowsLike(load, row);
  const limits: Limit[] = [];
  for (const { name: service, kind } of reached) {
    if (kind !== "service" || load.series(service).at("offered", load.rowAt(load.sampledUs)) === 0) continue;
    const callers = new Set([service]);
    for (const name of callers) for (const caller of load.callersOf(name)) callers.add(caller.name);
    const upstream = reached.filter(({ name }) => name !== service && callers.has(name));
    const measured = measurements(load, system, service, upstream, windows);
    if (measured.length === 0) return undefined;
    // The service's own label shows the capacity over the period, so the limit uses it too.
    const capacity = load.periodCapacity(service, row);
    const estimates = measured
      .map((one) => (capacity ?? one.capacity) / one.callsPerRequest)
      .sort((a, b) => a - b);
    // Few requests make a wrong estimate, which the median ignores.
    limits.push({ service, perSecond: percentile(estimates, 0.5) });
  }
  return limits.toSorted((a, b) => a.perSecond - b.perSecond)[0];
}

/** Whether the limit of a system applies at a row. It does not while a service on the way is unevenly loaded. */
export function limitApplies(load: RunLoad, system: string, row: number): boolean {
  return !calledBy(load, system).some(
    ({ name, kind }) => kind === "service" && load.isUnevenlyLoaded(name, row),
  );
}

/** The samples up to a row from which a mean is taken. */
type Window = readonly [row: number, meanUs: number];

/** Returns the windows of the run that have the same configuration as a row. None reaches back across the start or end of a fault. */
function windowsLike(load: RunLoad, row: number): Window[] {
  const configuration = load.configurationAt(row);
  const windows: Window[] = [];
  for (let timeUs = EACH_US; timeUs <= load.sampledUs; timeUs += EACH_US) {
    const end = load.rowAt(timeUs);
    // Late in a long run, samples are more than a second apart.
    if (end === load.rowAt(timeUs - EACH_US)) continue;
    const meanUs = Math.min(MEAN_US, load.timeAt(end) - load.periodAt(load.timeAt(end))[0]);
    if (meanUs >= EACH_US && load.configurationAt(end) === configuration) windows.push([end, meanUs]);
  }
  return windows;
}

interface Measurement {
  readonly capacity: number;
  readonly callsPerRequest: number;
}

/**
 * Measures a service in each window. Retries inflate the number of calls per request, so samples with them
 * are used only if there are no others. An `upstream` system that queues or rejects requests deflates it, so those samples are not used.
 */
function measurements(
  load: RunLoad,
  system: string,
  service: string,
  upstream: readonly CallGroup[],
  windows: readonly Window[],
): readonly Measurement[] {
  const [calm, all]: [Measurement[], Measurement[]] = [[], []];
  for (const [row, meanUs] of windows) {
    const rate = (name: string, measure: string): number => load.rate(name, measure, row, meanUs) ?? 0;
    const [offered, asked] = [rate(service, "offered"), rate(system, "offered")];
    const capacity = load.slotCapacity(service, row, meanUs);
    if (capacity === undefined || offered === 0 || asked === 0) continue;
    // A cache passes on all that it needs to.
    const isHeldBack = upstream.some(
      ({ name, kind }) => kind === "service" && rate(name, "served") < KEEPS_UP * rate(name, "offered"),
    );
    if (isHeldBack) continue;
    const measured = { capacity, callsPerRequest: offered / asked };
    all.push(measured);
    const isAmplified = load.groups.some(({ name }) => rate(name, "offered retries") > 0);
    if (!isAmplified) calm.push(measured);
  }
  return calm.length > 0 ? calm : all;
}

/** A system and those that it calls, directly or through others. */
function calledBy(load: RunLoad, system: string): readonly CallGroup[] {
  const found = new Set([system]);
  // A set that grows is walked to its new end.
  for (const name of found) load.group(name)?.calls.forEach((to) => found.add(to));
  return load.groups.filter(({ name }) => found.has(name));
}
