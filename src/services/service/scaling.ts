import { statefulLayers } from "../../rpc/index.ts";
import { NOT_VALIDATED, obstaclesIn, type Scaling } from "../../runtime/index.ts";
import type { ServiceOptions } from "./options.ts";
import { planOf } from "./steps/compile.ts";
import type { Step } from "./steps/step.ts";

const PER_TENANT = "the number of tenants changes with the number of clients";
const SHARED_STATE = "it depends on state that requests share";

const COLLAPSES = "it lets each replica collapse on its own, and a larger fleet has more chances for that";
const SAGA = "a saga depends on state that requests share";
const ITEMS = "a step with `itemsOf` depends on the size of a system";
const LIMITS = ["rateLimit", "maxInFlight", "queueSize", "queueTimeout", "loadShedding"] as const;

const STEP_OBSTACLES: Record<Step["kind"], string | false> = {
  sequence: false,
  parallel: false,
  chance: false,
  "if-value": "whether a read finds a value depends on the requests per key",
  flag: "the share of the requests for which a flag is on depends on the number of keys or tenants",
  key: false,
  fallback: false,
  work: false,
  call: false,
  hold: false,
  repeat: "the calls of a `repeat` step would concentrate on fewer replicas",
  cache: "the hit ratio of a `cache` step depends on the number of replicas and the request rate",
  idempotent: "with fewer replicas, more retries would reach the replica that remembers an `idempotent` step",
  update: "an `update` step depends on state that requests share",
  lease: SHARED_STATE,
  renew: SHARED_STATE,
  saga: SAGA,
  span: false,
  announce: SAGA,
};

/** A service is a fleet. Limits and policies apply to each replica, so they carry over as they are. */
export function serviceScaling(options: ServiceOptions): Scaling {
  const { concurrency, cores = Infinity, pools, locks, tenantWeights, rateLimit } = options;
  const { steps, sites, edges } = planOf(options);
  const [endpoints = false] = steps.flatMap((step) =>
    step.kind === "work" && step.itemsOf !== undefined ? ITEMS : STEP_OBSTACLES[step.kind] || [],
  );
  return {
    replicas: "divided",
    concurrency: Math.min(concurrency, cores, ...Object.values(pools).map(({ size }) => size)),
    serviceTimes: [
      options.serviceTime,
      ...steps.flatMap((step) => (step.kind === "work" ? [step.serviceTime, step.serviceTimePerItem] : [])),
    ].filter((time) => time !== undefined),
    parallelCalls: sites.flatMap(({ hasSiblings, edge }) => (hasSiblings ? edges[edge]!.to : [])),
    limits: [
      ...LIMITS.filter((name) => options[name] !== undefined),
      ...(Object.keys(pools).length > 0 ? ["pools"] : []),
      ...edges.flatMap(({ policy }) => (policy === undefined ? [] : statefulLayers(policy))),
    ],
    canStall:
      planOf(options).endpoints.size > 1 ||
      steps.some(({ kind }) => ["chance", "hold", "fallback"].includes(kind)),
    failsAtRandom: steps.some(
      (step) => step.kind === "work" && ((step.isCommon ? options : step).errorRate ?? 0) > 0,
    ),
    obstacles: obstaclesIn<Omit<ServiceOptions, "linked">>({
      concurrency: false,
      serviceTime: false,
      errorRate: false,
      requestSize: false,
      responseSize: false,
      endpoints,
      flags: false,
      flagStickiness: false,
      readerSchema: options.readerSchema !== undefined && NOT_VALIDATED,
      writerSchema: false,
      pools: false,
      locks: Object.keys(locks).length > 0 && SHARED_STATE,
      lease: options.lease !== undefined && "the rate of renewals depends on the number of replicas",
      periodic: options.periodic !== undefined && "the rate of its calls depends on the number of replicas",
      idempotencyTtl: false,
      forwardSession: options.forwardSession && SHARED_STATE,
      queueDiscipline: options.queueDiscipline === "fair" && PER_TENANT,
      tenantWeights: Object.keys(tenantWeights).length > 0 && PER_TENANT,
      maxInFlight: false,
      queueSize: false,
      loadShedding: false,
      rateLimit:
        (rateLimit?.per === "tenant" && PER_TENANT) || ((rateLimit?.blockDurationUs ?? 0) > 0 && COLLAPSES),
      queueTimeout: false,
      calls: false,
      policy: false,
      policies: false,
      discovery: options.discovery !== undefined && "the rate of lookups depends on the number of replicas",
      blocking: false,
      cancellable: false,
      cores: false,
      memory: options.memory !== undefined && COLLAPSES,
      contention: options.contention !== undefined && COLLAPSES,
      pauses:
        options.pauses !== undefined && "the pause of one replica affects a larger share of a smaller fleet",
      coldStart: options.coldStart !== undefined && NOT_VALIDATED,
      idleTimeout: false,
      warmUp: options.warmUp !== undefined && NOT_VALIDATED,
    }),
  };
}
