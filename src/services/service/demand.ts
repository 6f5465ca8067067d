/** Computes the mean cost of a request to a service from its compiled steps. */
import { sum } from "../../base/index.ts";
import {
  holding,
  inSequence,
  NO_DEMAND,
  scaleDemand,
  type Demand,
  type DemandContext,
  type RequestClass,
} from "../../runtime/index.ts";
import { inParallel, stragglerUs } from "../parallel-demand.ts";
import { withRateLimit } from "../rate-limit.ts";
import type { ServiceOptions } from "./options.ts";
import { planOf } from "./steps/compile.ts";
import { DEFAULT_ENDPOINT, type Step } from "./steps/step.ts";

/** The name under which the steps report their own work. */
const CORES = "cores";

export function serviceDemand(
  options: ServiceOptions,
  request: RequestClass,
  context: DemandContext,
): Demand {
  const { endpoints, concurrency, blocking, maxInFlight, contention, pauses, warmUp, coldStart } = options;
  const isAdaptive = typeof maxInFlight === "object";
  context.omit({
    contention,
    "readerSchema (records that it rejects)": options.readerSchema,
    pauses,
    warmUp,
    coldStart,
    discovery: options.discovery,
    maxInFlight: isAdaptive,
  });
  const { loadShedding, queueTimeout, queueSize = Infinity, memory } = options;
  const sheds = isAdaptive || (loadShedding ?? queueTimeout) !== undefined;
  const admitted = Math.min(
    isAdaptive ? maxInFlight.maxLimit : (maxInFlight ?? Infinity),
    concurrency + queueSize,
  );
  const peers = memory === undefined ? 0 : context.replicasOf(options.linked!.system!) - 1;
  const freeBytes = memory === undefined ? Infinity : memory.limit - memory.base - memory.perPeer * peers;
  const fitting =
    freeBytes < 0 ? 0 : memory?.perRequest ? Math.floor(freeBytes / memory.perRequest) : Infinity;
  const canRunOut = fitting < admitted;
  context.omit({
    "memory (a peak above its limit causes an OOM kill)": canRunOut,
    "memory.leakPerRequest": (memory?.leakPerRequest ?? 0) > 0,
  });
  context.rejectsAbove(sheds ? 0 : Math.min(admitted, fitting));
  const root = planOf(options).endpoints.get(endpoints === undefined ? DEFAULT_ENDPOINT : request.endpoint!);
  context.omit({ [`endpoints (it has none named ${request.endpoint!})`]: root === undefined });
  const body = root === undefined ? NO_DEMAND : demandOfStep(root, options, request, context);
  const workUs = sum(body.uses.map(({ resource, timeUs }) => (resource === CORES ? timeUs : 0)));
  const slots = holding(body, "concurrency", concurrency, blocking ? undefined : workUs);
  const limited = holding(slots, "maxInFlight", isAdaptive ? undefined : maxInFlight);
  return withRateLimit(
    holding(limited, "memory", canRunOut ? fitting : undefined),
    options.rateLimit,
    context,
  );
}

function demandOfStep(
  index: number,
  options: ServiceOptions,
  request: RequestClass,
  context: DemandContext,
): Demand {
  const { steps, edges } = planOf(options);
  const step: Step = steps[index]!;
  const inner = (body: number | undefined, own = request): Demand =>
    body === undefined ? NO_DEMAND : demandOfStep(body, options, own, context);
  switch (step.kind) {
    case "work": {
      const { serviceTime, errorRate } = step.isCommon ? options : step;
      context.omit({ errorRate, crashRate: step.crashRate });
      const { itemsOf } = step;
      const count = itemsOf === undefined ? (request.batchSize ?? 1) : context.sizeOf(itemsOf);
      const items = scaleDemand(context.delay(step.serviceTimePerItem), count);
      const work = inSequence([context.delay(serviceTime), items, context.event()]);
      return holding(work, CORES, options.cores ?? Infinity, work.latencyUs);
    }
    case "call": {
      const isUnchanged = step.relays && step.endpoint === undefined && step.f === undefined;
      const sent = { f: step.f ?? request.f, endpoint: step.endpoint, batchSize: request.batchSize };
      return context.call(edges[step.edge]!.to, isUnchanged ? request : sent);
    }
    case "update": {
      const { to } = edges[step.edge]!;
      return inSequence([
        context.call(to, { f: "read" }),
        inner(step.body),
        context.call(to, { f: "write" }),
      ]);
    }
    case "sequence":
      return inSequence(step.steps.map((one) => inner(one)));
    case "saga":
      return inSequence(step.steps.map(({ action }) => inner(action)));
    case "parallel":
      return inParallel(
        step.branches.map((one) => inner(one)),
        context,
      );
    case "repeat": {
      const { items, batch, concurrency, body } = step;
      const runs = Math.ceil(items / batch);
      const [full, last] = [batch, items - (runs - 1) * batch].map((batchSize) =>
        inner(body, { ...request, batchSize }),
      );
      const all = inSequence([scaleDemand(full!, runs - 1), last!]);
      const roundsUs = (all.latencyUs / runs) * Math.ceil(runs / concurrency);
      const extraUs = stragglerUs(all, runs, context);
      // With several rounds, the last run can start up to one mean later than in lockstep (Graham 1966).
      const lateUs = extraUs > 0 && runs > concurrency ? all.latencyUs / runs : 0;
      return { ...all, latencyUs: Math.min(all.latencyUs, roundsUs + extraUs + lateUs) };
    }
    case "chance":
      return step.only === undefined || step.only === `${request.f}s`
        ? scaleDemand(inner(step.body), step.probability)
        : NO_DEMAND;
    case "flag": {
      const share = options.flags![step.name]!;
      context.omit({
        [`flags.${step.name} (its share of the requests can differ from its percentage)`]:
          share > 0 && share < 1,
      });
      return scaleDemand(inner(step.body), step.runsIfOn ? share : 1 - share);
    }
    case "if-value":
      context.omit({ "endpoints (steps with `ifValue` are assumed to run)": true });
      return context.isBestCase ? NO_DEMAND : inner(step.body);
    case "cache":
      return context.isBestCase ? NO_DEMAND : inner(step.body);
    case "hold": {
      if (step.isShared) {
        // Shared holders do not limit each other. How long they delay an exclusive step depends on how they overlap.
        const hasExclusive = steps.some(
          (one) => one.kind === "hold" && one.resource === "lock" && one.name === step.name && !one.isShared,
        );
        context.omit({ [`locks.${step.name} (waits between shared and exclusive steps)`]: hasExclusive });
        const body = inner(step.body);
        if (!hasExclusive || options.locks[step.name]!.perKey) return body;
        const use = { resource: `lock ${step.name}`, units: 1, timeUs: 0, includesWaiting: false };
        return { ...body, uses: [...body.uses, { ...use, isShared: true }] };
      }
      const isPerKey = step.resource === "lock" && options.locks[step.name]!.perKey;
      context.omit({ [`locks.${step.name}`]: isPerKey });
      const units = step.resource === "pool" ? options.pools[step.name]!.size : 1;
      return holding(inner(step.body), `${step.resource} ${step.name}`, isPerKey ? undefined : units);
    }
    case "lease":
      context.omit({ [`locks.${step.name}`]: true });
      return inner(step.body);
    case "fallback":
      context.omit({ "endpoints (fallback steps)": step.fallback !== undefined });
      return inner(step.body);
    case "renew":
      return NO_DEMAND;
    default:
      return inner(step.body);
  }
}
