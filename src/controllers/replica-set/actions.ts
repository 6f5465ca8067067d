/** The entries of `faults` that change a replica set. */
import * as z from "zod";
import { err, ok } from "../../base/index.ts";
import { duration, field, identifier, wholeNumber } from "../../runtime/index.ts";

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
};

export const STRATEGY_KEYS = Object.keys(strategies);

/** At most one key is set. Without any, the strategy is `rolling` with its defaults. */
export type Strategy = z.output<z.ZodObject<typeof strategies>>;

/** The keys of each action, apart from its time. */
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
