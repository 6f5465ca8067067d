/** The keys of a service that make a controller manage its replicas. */
import * as z from "zod";
import {
  distribution,
  duration,
  field,
  healthCheckEndpoint,
  identifier,
  positiveDuration,
  rate,
  target,
  wholeNumber,
  type Condition,
  type Distribution,
  type Linked,
} from "../../runtime/index.ts";
import { callPolicy } from "../../rpc/index.ts";
import { err, ok } from "../../base/index.ts";

const MAX_REPLICAS = 10_000;

const probe = z.strictObject({
  interval: positiveDuration.prefault("10s").describe("Time between probes (`periodSeconds`)."),
  timeout: positiveDuration.prefault("1s").describe("Time after which a probe fails."),
  failureThreshold: wholeNumber(1)
    .prefault(3)
    .describe("Consecutive failures after which the replica is restarted or marked unready."),
  initialDelay: duration.prefault("0").describe("Time from the start of a replica until its first probe."),
  endpoint: healthCheckEndpoint,
});

const percent = field<number>("a percentage", ["70%"], (text) => {
  const match = /^([1-9]\d{0,3})%$/.exec(String(text).trim());
  return match === null
    ? err({ problem: `"${text}" is not a whole percentage above 0`, accepted: ["70%"] })
    : ok(Number(match[1]));
});

const scalingPolicy = z.strictObject({
  type: z.enum(["replicas", "percent"]).describe("The unit of `value`."),
  value: wholeNumber(1, MAX_REPLICAS).describe("The largest change within one `period`."),
  period: positiveDuration.describe("The length of the sliding window to which `value` applies."),
});

function scalingRules(window: string, policies: z.input<typeof scalingPolicy>[]) {
  return z
    .strictObject({
      stabilizationWindow: duration
        .prefault(window)
        .describe("The autoscaler uses the most conservative recommendation within this window."),
      policies: z.array(scalingPolicy).min(1).prefault(policies).describe("Limits on the rate of change."),
      selectPolicy: z
        .enum(["max", "min", "disabled"])
        .default("max")
        .describe("Whether the policy that allows the largest or the smallest change applies."),
    })
    .prefault({});
}

const DOUBLING = { type: "percent", value: 100, period: "15s" } as const;

const behavior = z.strictObject({
  scaleUp: scalingRules("0", [{ type: "replicas", value: 4, period: "15s" }, DOUBLING]).describe(
    "Rules for adding replicas.",
  ),
  scaleDown: scalingRules("5min", [DOUBLING]).describe("Rules for removing replicas."),
});

const autoscaler = {
  minReplicas: wholeNumber(1, MAX_REPLICAS)
    .prefault(1)
    .describe("The minimum number of replicas that the autoscaler keeps."),
  interval: positiveDuration
    .prefault("15s")
    .describe(
      "Time between decisions. Each decision uses the current queue length, or, for other metrics, the mean since the previous decision.",
    ),
  behavior: behavior
    .optional()
    .describe(
      "Stabilization windows and rate limits. Without this key, the autoscaler follows the highest recommendation of the last 5 minutes, and scales up to at most twice the current number of replicas or to 4, whichever is greater.",
    ),
};

const autoscale = z.discriminatedUnion("metric", [
  z.strictObject({
    metric: z.literal("cpu-utilization").optional(),
    target: percent.describe("Mean CPU utilization to maintain."),
    cpuRequest: z
      .number()
      .positive()
      .optional()
      .describe("The cores per replica that count as 100%. Default: `cores`, or else `concurrency`."),
    ...autoscaler,
  }),
  z.strictObject({
    metric: z.literal("utilization"),
    target: percent.describe("Mean fraction of slots in use to maintain."),
    ...autoscaler,
  }),
  z.strictObject({
    metric: z.literal("request-rate"),
    target: rate
      .refine((perUs) => perUs > 0, "`target` must be greater than 0")
      .describe("Arrivals per replica to maintain."),
    ...autoscaler,
  }),
  z.strictObject({
    metric: z.literal("queue-length"),
    source: identifier.describe("The queue or stream whose waiting messages are counted."),
    target: wholeNumber(1).describe("Waiting messages per replica to maintain."),
    ...autoscaler,
  }),
]);

/** Every key is optional, because a service gets a controller only if it sets at least one. See `DEFAULTS`. */
export const replicaSetSchema = z
  .strictObject({
    maxReplicas: wholeNumber(1, MAX_REPLICAS).describe(
      "The maximum number of replicas that `autoscale` or a `scale` fault can request. Default: `replicas`.",
    ),
    versions: z
      .record(
        identifier,
        z.looseObject({ startupTime: distribution.optional().describe("The startup time of this version.") }),
      )
      .describe(
        "The versions that a `deploy` fault can roll out, each with the options that it overrides. The initial version is `v1`. `shop.v2` selects a version's replicas.",
      ),
    zones: z
      .array(identifier)
      .min(1)
      .max(26)
      .describe("Zones over which the replicas are spread evenly. `zone.a` selects a zone's replicas."),
    startupTime: distribution.describe(
      "Time from the start or restart of a replica until it accepts requests. Default: 0.",
    ),
    warmPool: z
      .strictObject({
        minSize: wholeNumber(0, MAX_REPLICAS).prefault(0).describe("The minimum size of the pool."),
        maxPreparedCapacity: wholeNumber(0, MAX_REPLICAS)
          .optional()
          .describe(
            "The pool is refilled to this number minus the desired replicas, or to `minSize` if that is more. Default: `maxReplicas`.",
          ),
        resumeTime: distribution
          .prefault("0")
          .describe("Time until a replica from the pool accepts requests. It replaces the `startupTime`."),
      })
      .describe(
        "Initializes replicas before they are needed, as a warm pool of Amazon EC2 Auto Scaling does. Requires `startupTime`.",
      ),
    discoveryDelay: duration.describe(
      "Time until callers learn that a replica has become ready, unready or draining. Default: 0.",
    ),
    preStopDelay: duration.describe(
      "Time for which a draining replica keeps running even if it is idle, so that callers can learn of its removal. Default: 1s.",
    ),
    terminationGracePeriod: duration.describe(
      "Time after which a draining replica is killed, even if it has requests in flight. Default: 30s.",
    ),
    replacementDelay: duration.describe(
      "Time after which a replica that a `crash` fault keeps down is replaced on another node. Default: 5min.",
    ),
    restartBackoff: z
      .strictObject({
        initialBackoff: duration
          .prefault("10s")
          .describe("Delay before the second restart. It doubles with each later restart."),
        maxBackoff: duration
          .prefault("5min")
          .describe("The longest delay. The backoff resets after a replica has run for twice this time."),
      })
      .refine(({ initialBackoff, maxBackoff }) => initialBackoff <= maxBackoff, {
        message: "`initialBackoff` must be at most `maxBackoff`",
        path: ["initialBackoff"],
      })
      .describe(
        "Delays between the restarts of a replica (CrashLoopBackOff). The first restart is immediate.",
      ),
    startupProbe: probe.describe(
      "Disables the other probes until it succeeds once. A replica that fails this probe is restarted.",
    ),
    readinessProbe: probe
      .extend({
        successThreshold: wholeNumber(1)
          .prefault(1)
          .describe("Consecutive successes that make a replica ready."),
      })
      .describe(
        "A replica that fails this probe receives no traffic. Without this probe, a replica is ready as soon as it accepts requests.",
      ),
    livenessProbe: probe
      .extend({
        action: z
          .enum(["restart", "replace"])
          .optional()
          .describe(
            "Whether a replica that fails is restarted in place, as by a kubelet, or deleted and replaced by a new one, as by an Auto Scaling group. Default: restart.",
          ),
      })
      .describe("A replica that fails this probe is restarted or replaced."),
    readinessGate: z
      .boolean()
      .describe("Whether a new replica stays unready until its controller gets the `admin` command `ready`."),
    controlPlane: z
      .strictObject({
        call: target.describe("System or endpoint that must accept each change. The call is a read."),
        retryInterval: positiveDuration
          .prefault("1s")
          .describe("Time from a failed call, including the retries of its policy, until the next call."),
        policy: callPolicy.optional().describe("Policy for this call. Default: the `failover` preset."),
      })
      .describe(
        "System that the controller must call before it deploys, scales or replaces replicas. These changes wait while the call fails. See [Control planes](replica-sets.md#control-planes).",
      ),
    autoscale: autoscale.describe(
      "Adjusts the number of replicas, as the Kubernetes 1.34 HorizontalPodAutoscaler does. Requires `maxReplicas`.",
    ),
  })
  .partial();

export type ReplicaSetConfig = z.output<typeof replicaSetSchema>;
export type Autoscale = z.output<typeof autoscale>;
export type ScalingRules = z.output<typeof behavior>["scaleUp"];

export const DEFAULTS = {
  discoveryDelay: 0,
  preStopDelay: 1_000_000,
  terminationGracePeriod: 30_000_000,
  replacementDelay: 300_000_000,
  restartBackoff: { initialBackoff: 10_000_000, maxBackoff: 300_000_000 },
};

export type ControllerOptions = Omit<ReplicaSetConfig, keyof typeof DEFAULTS> &
  typeof DEFAULTS & {
    /** The name of the managed service. */
    readonly system: string;
    readonly replicas: number;
    readonly maxReplicas: number;
    /** The number of nodes that each version reserves. They are consecutive, in the order of `versionNames`. */
    readonly nodesPerVersion: number;
    /** Whether callers may have cached the addresses of deleted replicas, so that new ones should get other nodes. */
    readonly avoidsReuse: boolean;
    /** Set if the replica set has a `controlPlane`. */
    readonly linked?: Linked;
    /** The parsed `rollbackIf` conditions of the deployments, by their text. */
    readonly conditions?: Readonly<Record<string, Condition>>;
  };

export const FIRST_VERSION = "v1";

export function versionNames({ versions = {} }: ReplicaSetConfig): string[] {
  return [...new Set([FIRST_VERSION, ...Object.keys(versions)])];
}

export function startupTimeOf(
  { versions, startupTime }: ReplicaSetConfig,
  version: string,
): Distribution | undefined {
  return versions?.[version]?.startupTime ?? startupTime;
}

/** Returns the zone of a node, given its index among the nodes of its version. */
export function zoneAt({ zones }: ReplicaSetConfig, index: number): string | undefined {
  return zones?.[index % zones.length];
}
