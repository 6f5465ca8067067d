/** Describes what one request costs a program, for capacity estimates that need no simulation. */

/** The properties of a request on which its cost can depend. */
export interface RequestClass {
  readonly f: "read" | "write";
  readonly endpoint?: string | undefined;
  /** The number of items in a batched call. Default: 1. */
  readonly batchSize?: number | undefined;
}

/** The mean cost of a request, or of a part of one, if it never waits in a queue. Times are in microseconds. */
export interface Demand {
  readonly latencyUs: number;
  /** The time for which it holds one of the `units` that each replica has of a resource, such as a slot. */
  readonly uses: readonly { readonly resource: string; readonly units: number; readonly timeUs: number }[];
  /** The calls that it causes, with their mean number. */
  readonly calls: readonly {
    readonly system: string;
    readonly request: RequestClass;
    readonly count: number;
  }[];
}

export interface DemandContext {
  /** Returns the demand of one call, whose latency includes the network. */
  call(system: string, request: RequestClass): Demand;
  replicasOf(system: string): number;
  /** Returns whether to assume that a cache absorbs the request. The estimate is made with both answers. */
  isHit(): boolean;
  /** Reports the options in `options` that are set, but that the estimate does not account for. */
  omit(options: Readonly<Record<string, unknown>>): void;
}

export const NO_DEMAND: Demand = { latencyUs: 0, uses: [], calls: [] };

export function inSequence(parts: readonly Demand[]): Demand {
  return {
    latencyUs: parts.reduce((total, { latencyUs }) => total + latencyUs, 0),
    uses: parts.flatMap(({ uses }) => uses),
    calls: parts.flatMap(({ calls }) => calls),
  };
}

/** Returns the demand of a part that runs `factor` times on average. */
export function scaleDemand({ latencyUs, uses, calls }: Demand, factor: number): Demand {
  return {
    latencyUs: factor * latencyUs,
    uses: uses.map((one) => ({ ...one, timeUs: factor * one.timeUs })),
    calls: calls.map((one) => ({ ...one, count: factor * one.count })),
  };
}

/** Adds the use of a resource, by default for the whole latency of `body`. A resource without `units` is unlimited. */
export function holding(
  body: Demand,
  resource: string,
  units: number | undefined,
  timeUs = body.latencyUs,
): Demand {
  return units === undefined ? body : { ...body, uses: [...body.uses, { resource, units, timeUs }] };
}

/** Returns the demand of work for which the request's caller does not wait. */
export function inBackground(body: Demand): Demand {
  return { ...body, latencyUs: 0 };
}
