import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../rpc/index.ts";
import { probability as probabilitySchema, target } from "../../runtime/index.ts";

/** A call to a downstream system. */
export interface DownstreamCall {
  /** The system's key under `services`, optionally followed by an endpoint. */
  readonly to: string;
  /** The call's own policy. Default: the service's `policy`. */
  readonly policy?: CallPolicy | undefined;
  /** The fraction of requests that make the call. Default: all. */
  readonly probability?: number | undefined;
  /** Restricts the call to reads or to writes. Default: both. */
  readonly only?: "reads" | "writes" | undefined;
  /** The path within `calls` in the scenario, for error messages. */
  readonly at: readonly (string | number)[];
}

/** Calls made in parallel. The next step starts when all have completed. */
export type CallStep = readonly DownstreamCall[];

const callSchema = z.union([
  target.transform((to) => ({
    to,
    isShort: true,
    policy: undefined,
    probability: undefined,
    only: undefined,
  })),
  z
    .strictObject({
      to: target.describe(
        "System to call, by its key under `services`, or one of its endpoints, such as `stock.reserve`.",
      ),
      probability: probabilitySchema
        .optional()
        .describe("Probability that a request makes this call, such as `10%`. Default: 100%."),
      only: z
        .enum(["reads", "writes"])
        .optional()
        .describe("Kind of request that makes this call: `reads` or `writes`. Default: both."),
      policy: callPolicy
        .optional()
        .describe(
          "Policy that replaces the service's `policy` for this call, with its own circuit breaker, retry budget, rate limit and bulkhead.",
        ),
    })
    .transform((call) => ({ ...call, isShort: false })),
]);
type CallConfig = z.output<typeof callSchema>;

/**
 * The schema of `calls`: `store`, `[cache, store]` or `[[users, stock], store]`. Any name can be replaced by an object
 * such as `{ to: store, probability: 10% }`.
 */
export const callList = z
  .union([callSchema, z.array(z.union([callSchema, z.array(callSchema).min(1)]))])
  .transform((config): readonly CallStep[] => {
    const toCall = (
      { to, probability, only, policy, isShort }: CallConfig,
      ...at: number[]
    ): DownstreamCall => ({
      to,
      ...(policy === undefined ? {} : { policy }),
      ...(probability === undefined ? {} : { probability }),
      ...(only === undefined ? {} : { only }),
      at: isShort ? at : [...at, "to"],
    });
    if (!Array.isArray(config)) return [[toCall(config)]];
    return config.map((step, stepIndex) =>
      Array.isArray(step)
        ? step.map((call, callIndex) => toCall(call, stepIndex, callIndex))
        : [toCall(step, stepIndex)],
    );
  });
