/** The entries of `faults` that change a replica set. */
import * as z from "zod";
import { err, ok } from "../../base/index.ts";
import {
  duration,
  field,
  identifier,
  positiveDuration,
  probability,
  wholeNumber,
} from "../../runtime/index.ts";

/** A number of replicas, or a percentage of the desired number. */
export interface Amount {
  readonly value: number;
  readonly isPercent: boolean;
}

const AMOUNTS = ["1", "25%"];
const amount = field<Amount>("a number of replicas or a percentage", AMOUNTS, (text) => {
  const match = /^(\d{1,6})(%?)$/.exec(String(text).trim());
  return match === null
    ? err({ problem: `"${text}" is neither a whole number nor a whole percentage`, accepted: AMOUNTS })
    : ok({ value: Number(match[1]), isPercent: match[2] === "%" });
});

export const rollingSchema = z
  .strictObject({
    maxSurge: amount
      .prefault("25%")
      .describe("Replicas that may exist in addition to the desired number. A percentage is rounded up."),
    maxUnavailable: amount
      .refine(({ value, isPercent }) => !isPercent || value <= 100, "`maxUnavailable` must be at most 100%")
      .prefault("25%")
      .describe("Desired replicas that may be unready. A percentage is rounded down."),
  })
  .refine(({ maxSurge, maxUnavailable }) => maxSurge.value + maxUnavailable.value > 0, {
    message: "`maxSurge` and `maxUnavailable` cannot both be 0, because no replica could be replaced",
    path: ["maxUnavailable"],
  });

const share = probability.refine((value) => value > 0, "a share of the traffic must be greater than 0");

/** The time for which the old replicas keep running after the last step of a canary. */
export const CANARY_SCALE_DOWN_DELAY_US = 30_000_000;

const strategies = {
  rolling: rollingSchema
    .optional()
    .describe("Replaces a few replicas at a time, as a Kubernetes Deployment does. This is the default."),
  recreate: z
    .strictObject({})
    .optional()
    .describe("Terminates all old replicas, and then starts the new ones. Written as `recreate: {}`."),
  blueGreen: z
    .strictObject({
      scaleDownDelay: duration
        .prefault("30s")
        .describe(
          "Time for which the old replicas keep running after the switch. Until then, a rollback is immediate.",
        ),
    })
    .optional()
    .describe("Starts a full set of new replicas, and switches all traffic once they are ready."),
  canary: z
    .strictObject({
      steps: z
        .array(share)
        .min(1)
        .refine((all) => all.every((one, at) => at === 0 || one > all[at - 1]!), "`steps` must increase")
        .describe("The share of the requests that the new version gets in each step, such as `[5%, 25%]`."),
      pause: positiveDuration
        .prefault("1min")
        .describe("The duration of each step, measured from the time at which its replicas are ready."),
      rollbackIf: z
        .string()
        .optional()
        .describe(
          "A condition that triggers a rollback. Its metrics cover the current step. Example: `metric(server-error-rate of shop.v2) > 2%`.",
        ),
      interval: positiveDuration
        .optional()
        .describe("Time between evaluations of `rollbackIf`. Default: once, at the end of each step."),
    })
    .refine(({ rollbackIf, interval }) => rollbackIf !== undefined || interval === undefined, {
      message: "`interval` requires `rollbackIf`",
      path: ["interval"],
    })
    .refine(({ pause, interval = pause }) => interval <= pause && pause <= 1_000 * interval, {
      message: "`interval` must be at most `pause`, and at least 1/1000 of `pause`",
      path: ["interval"],
    })
    .optional()
    .describe(
      "Sends a growing share of the traffic to the new version, and then switches as `blueGreen` does.",
    ),
  shadow: z
    .strictObject({ share: share.prefault("100%").describe("The share of the requests that are copied.") })
    .optional()
    .describe(
      "Makes load balancers copy requests to the new version and discard its responses, until the next deployment.",
    ),
};

export const STRATEGY_KEYS = Object.keys(strategies);

/** At most one key is set. Without any, the strategy is `rolling` with its defaults. */
export type Strategy = z.output<z.ZodObject<typeof strategies>>;

/** The keys of each action, excluding the keys that schedule it. */
export const ACTIONS = {
  scale: {
    scale: identifier.describe("The service whose desired number of replicas changes."),
    to: wholeNumber(0).describe("New number of replicas, at most the service's `maxReplicas`."),
  },
  deploy: {
    deploy: identifier.describe("The service to which a version is rolled out."),
    version: identifier.describe(
      "A key of the service's `versions`, or `v1` for a rollback to the first version.",
    ),
    ...strategies,
  },
};
