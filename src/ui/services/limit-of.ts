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

/**
 * The limit of a system and of all that it calls, over the run as far as it is computed; undefined when nothing was done. What a service
 * can do counts in requests to the system: one that is called for every tenth of them can do ten times as many.
 */
export function limitOf(load: RunLoad, system: string): Limit | undefined {
  const limits = calledBy(load.groups, system).flatMap((service) => {
    // Few requests make a wrong estimate, and so does a fault: the median keeps neither.
    const perSecond = quantile(estimates(load, system, service), 0.5);
    return perSecond === undefined ? [] : [{ service, perSecond }];
  });
  return limits.toSorted((a, b) => a.perSecond - b.perSecond)[0];
}

/**
 * Returns the estimates in ascending order. Retries and redeliveries inflate the number of calls per request, so samples with them
 * are used only if there are no others.
 */
function estimates(load: RunLoad, system: string, service: string): readonly number[] {
  const [calm, all]: [number[], number[]] = [[], []];
  for (let timeUs = EACH_US; timeUs <= load.sampledUs; timeUs += EACH_US) {
    const row = load.rowAt(timeUs);
    const { capacity, offered } = load.service(service, row);
    const asked = service === system ? offered : load.service(system, row).offered;
    if (capacity === undefined || offered === 0 || asked === 0) continue;
    const estimate = (capacity * asked) / offered;
    all.push(estimate);
    const isAmplified = load.groups.some(({ name }) =>
      ["offered retries", "redelivered"].some((measure) => (load.rate(name, measure, row) ?? 0) > 0),
    );
    if (!isAmplified) calm.push(estimate);
  }
  return (calm.length > 0 ? calm : all).sort((a, b) => a - b);
}

/** The services among a system and those that it calls, directly or through others. */
function calledBy(groups: readonly CallGroup[], system: string): readonly string[] {
  const found = new Set([system]);
  // A set that grows is walked to its new end.
  for (const name of found) groups.find((group) => group.name === name)?.calls.forEach((to) => found.add(to));
  return groups.flatMap(({ name, kind }) => (kind === "service" && found.has(name) ? [name] : []));
}
