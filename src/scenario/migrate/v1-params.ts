/** Resolves the version 1 names of the gallery's parameters, which old links and command lines still use. */

/**
 * Maps each old parameter name to its current names. An old name such as `wait` was renamed differently in different
 * gallery scenarios. Each scenario has at most one of the new names, so the lookup is unambiguous.
 */
const RENAMED_PARAMS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    after: ["thinkTime"],
    asked: ["readTarget"],
    attempts: ["maxAttempts"],
    back: ["requeue"],
    bob: ["writeTime"],
    by: ["algorithm"],
    counts: ["countShortCircuited"],
    deliveries: ["maxDeliveries"],
    distance: ["linkLatency"],
    down: ["initiallyDown"],
    ejects: ["passiveHealthCheck", "ejectionDuration"],
    every: ["pollInterval"],
    evicts: ["eviction"],
    factor: ["multiplier"],
    heartbeat: ["heartbeatInterval"],
    hedge: ["hedging"],
    inFlight: ["maxPollRecords"],
    jitter: ["ttlJitter"],
    later: ["startTime"],
    lease: ["visibilityTimeout"],
    length: ["partitionDuration"],
    limit: ["rateLimit"],
    maxPoll: ["maxPollInterval"],
    on: ["retryOn"],
    patience: ["healthCheckTimeout"],
    perKey: ["orderByKey"],
    queue: ["queueDiscipline"],
    reads: ["readTarget"],
    remedy: ["mitigation"],
    remembers: ["idempotency"],
    retry: ["maxAttempts"],
    room: ["maxLength", "bulkhead", "maxInFlight"],
    rule: ["algorithm"],
    shed: ["loadShedding"],
    spread: ["replicationLag"],
    stale: ["staleWhileRevalidate"],
    step: ["operationTime"],
    sync: ["fsyncLatency"],
    tombstones: ["tombstoneTtl"],
    uncertainty: ["clockUncertainty"],
    wait: ["timeout", "commitWait"],
    who: ["crashedNode"],
    writes: ["writePolicy"],
  }),
);

/** Returns the parameter named `name` or, if there is none, the parameter that had this name in the version 1 gallery. */
export function findParam<P extends { readonly name: string }>(
  params: readonly P[],
  name: string,
): P | undefined {
  return (
    params.find((param) => param.name === name) ??
    params.find((param) => RENAMED_PARAMS.get(name)?.includes(param.name))
  );
}
